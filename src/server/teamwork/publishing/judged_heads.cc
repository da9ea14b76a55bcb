#include "teamwork/publishing/judged_heads.h"

#include <algorithm>

#include "core/verdict_view.h"
#include "orchestration/applied_check.h"
#include "orchestration/file/check_rules.h"
#include "orchestration/review_job.h"
#include "teamwork/markdown.h"

namespace ez::teamwork {

orchestration::Task judging_task(orchestration::Task check, const orchestration::Task& author,
                                 const Proposal& proposal) {
  check.workspace = orchestration::WorkspaceMode::kWrite;  // only such a task has a verdict
  check.verify = std::exchange(check.run, *Template::parse("echo 'this check needs a newer worker'; exit 1"));
  const orchestration::CheckRules theirs = orchestration::check_rules_of(author.checks);
  orchestration::CheckRules rules;
  rules.protect = theirs.protect;
  rules.patterns = theirs.patterns;
  rules.old_failures = theirs.old_failures;
  rules.review.emplace().probes = true;
  check.checks = orchestration::check_rules_value(rules);
  if (orchestration::is_review_task(author)) check.env.clear();  // the last task of a job with many items
  const Template commit = *Template::parse("${{ inputs.commit }}");
  check.env.emplace_back(orchestration::kReviewedCommit, commit);
  check.env.emplace_back(orchestration::kWithoutReviewer, *Template::parse("1"));
  if (proposal.target->fork) check.env.emplace_back(orchestration::kUntrustedCommit, commit);
  return check;
}

Result<Value> judging_inputs(const Publication& publication, const Proposal& proposal,
                             const std::string& commit, const std::string& staged) {
  const Target& target = *proposal.target;
  EZ_ASSIGN(const agents::RemoteHead now, publication.fetch_base(target, proposal.request.base));
  const std::string& branch = now.commit.empty() ? target.base.commit : now.commit;
  const Result<std::string> fork = target.part.git.text({"merge-base", branch, commit});
  EZ_ASSIGN(const std::string base, publication.stage(target, fork.ok() ? *fork : branch));
  EZ_ASSIGN(const std::string work,
            publication.stage(target, proposal.pushed.empty() ? proposal.head : proposal.pushed));
  Value inputs = Value::Map{{"base", base}, {"commit", staged}};
  inputs.set(orchestration::kAcceptedWorks, work);
  return inputs;
}

std::optional<verdict::Verdict> head_verdict(const core::Run& run, std::uint32_t task) {
  if (run.tasks[task].state != core::TaskState::kSucceeded ||
      !orchestration::is_review_task(run.definition_of(run.tasks[task])))
    return std::nullopt;
  return verdict::verdict_in(Value::Map{{"verdict", core::Verdicts(run).of_tasks({&task, 1})}});
}

bool stops_merge(const verdict::Verdict& verdict, bool is_trusted) {
  const auto is_passed_check = [](const verdict::Step& step) {
    return step.kind == verdict::StepKind::kCheck && step.result == verdict::StepResult::kPassed;
  };
  const bool cannot_pass =
      std::ranges::count(verdict.findings, "check_broken", &verdict::Finding::kind) > 0 &&
      std::ranges::none_of(verdict.steps, is_passed_check);
  const bool has_fault = std::ranges::any_of(verdict.findings, [](const verdict::Finding& finding) {
    return finding.severity == verdict::Severity::kReview && finding.kind.ends_with("_failed");
  });
  return verdict.outcome == verdict::Outcome::kFailed || has_fault || cannot_pass ||
         (verdict.outcome == verdict::Outcome::kNeedsReview && !is_trusted);
}

std::string status_line(const verdict::Verdict& verdict, const std::string& dismissal) {
  constexpr std::size_t kMaxStatusBytes = 130;
  std::string line = verdict.headline();
  if (!verdict.findings.empty() && verdict.findings.front().severity == verdict::Severity::kReview) {
    const verdict::Finding& first = verdict.findings.front();
    line = std::string(title_of(verdict.outcome)) + ": " + first.label + " (" + first.subject + ")";
    if (dismissal.empty()) line += "; " + verdict.summary;
  }
  const std::string advice = dismissal.empty() ? "" : "; if intended, comment " + dismissal;
  return single_line(line, kMaxStatusBytes - advice.size()) + advice;
}

}  // namespace ez::teamwork
