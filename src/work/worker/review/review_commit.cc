#include "worker/review/review_commit.h"

#include "base/display_text.h"
#include "base/json.h"
#include "base/shortened.h"
#include "checks/compare/regression.h"
#include "checks/compare/test_report.h"
#include "checks/items/escapes.h"
#include "checks/judge/report.h"
#include "checks/plan/colleagues.h"
#include "checks/probes/probe_review.h"
#include "checks/run/sandbox_runs.h"
#include "checks/trials/causes.h"
#include "checks/trials/gaps.h"
#include "checks/trials/review_facts.h"
#include "checks/trials/tree_runs.h"
#include "orchestration/each_job.h"
#include "orchestration/review_job.h"
#include "project/own_description.h"
#include "sandbox/files.h"
#include "worker/attempt/reviewer.h"
#include "worker/review/accepted_work.h"
#include "worker/review/continued_review.h"
#include "worker/review/failures.h"
#include "worker/review/late_lending.h"
#include "worker/steps/dependency_remarks.h"
#include "workplace/environment/described_item.h"
#include "workplace/job/task_kinds.h"

namespace ez::agents {
namespace {

constexpr std::string_view kMayBeOfBranch =
    " also fails on the base, but where the branch began is not known, so its earlier commits may be the "
    "cause. "
    "Fetch the default branch, or name the change as BASE..HEAD";

std::string why_no_reviewer(const protocol::WorkItem& item) {
  if (std::get<protocol::ReviewTask>(item.task_kind).without_reviewer) return "--no-review was given";
  return is_of_stranger(item)
             ? "a fork needs a reviewer with an API key, such as ANTHROPIC_API_KEY"
             : "to get a reviewer, sign in to Claude Code or Codex, or set an API key such as "
               "ANTHROPIC_API_KEY";
}

// All findings of a job with many items are decided at once.
std::string question_about(std::vector<checks::Finding> flags) {
  constexpr std::size_t kMaxFlagLine = 300, kSamplesOfFlag = 2, kMaxQuestionBytes = 6 * 1024;
  std::string text = "Accept the work with these findings?\n";
  for (const checks::Finding& flag : flags) {
    text += "- " + (flag.parts.size() > 1 ? "(" + std::to_string(flag.parts.size()) + ") " : "") +
            clipped(printable(flag.text), kMaxFlagLine) + "\n";
  }
  for (checks::Finding& flag : flags) flag.parts.resize(std::min(flag.parts.size(), kSamplesOfFlag));
  return shortened(text + checks::flagged_lines(flags), kMaxQuestionBytes);
}

// Reproduced faults as items. They are one batch, since they may have one cause. Those that do not fit into
// the output stay open.
Value::List batches_of_faults(const checks::ReviewRecord& review) {
  constexpr std::size_t kMaxFaultBytes = 8 * 1024, kMaxFaults = 8;
  const auto open =
      static_cast<std::size_t>(std::ranges::count_if(review.findings, &checks::ReproducedProbe::is_open));
  Value::List items;
  for (const checks::ReproducedProbe& found : review.findings) {
    if (!found.is_open()) continue;
    const std::string file = found.claim.place().file;
    items.emplace_back((file.empty() ? found.name() : file) + "\n" +
                       found.text(kMaxFaultBytes / 2 / std::min(open, kMaxFaults)));
    if (to_json(Value(items)).size() > kMaxFaultBytes) items.pop_back();
  }
  Value::List batches;
  if (!items.empty()) batches.emplace_back(std::move(items));
  return batches;
}

class CommitReview {
 public:
  CommitReview(const AttemptRequest& request, const Value& inputs, const JudgedSubject& subject,
               Workplace& place, protocol::TaskResult& result)
      : request_(request), inputs_(inputs), subject_(subject), place_(place), result_(result) {}

  Status run() {
    EZ_ASSIGN(const checks::WorkChanges changes,
              checks::WorkChanges::read(git_, paths_, base_, subject_.tip));
    const auto is_fixed = [this](const checks::TestResult& test) {
      return base_is_guessed_ || accepted_.has_fixed(test);
    };
    const auto judge = [&] { return checks::judge_work(place_, rules_, base_, changes, is_fixed); };
    EZ_ASSIGN(checked_, judge());
    EZ_TRY(judge_with_extras(place_, judge, checked_));
    return place_.item().is<protocol::ApplyTask>() ? decide_apply() : finish_review(changes);
  }

 private:
  void report(const checks::ReviewRecord* review) {
    checked_.evidence.commit = subject_.tip;
    checked_.evidence.author.clear();
    checks::report_judged_work(checked_, review, result_);
    result_.remarks.resize(std::min(result_.remarks.size(), protocol::kMaxRemarks));
    result_.base = base_;
    result_.output = Value::Map{{"base", base_}, {"commit", subject_.tip}};
    if (!subject_.works.empty()) result_.output.set("works", std::ssize(subject_.works));
  }

  Status decide_apply() {
    accepted_.demand_kept_tests(checked_);
    checked_.flags.clear();  // each job has had its own decided
    checked_.evidence.check = checks::check_record(checked_.work, checked_.more_suites);
    checked_.evidence.check->commit = subject_.tip;
    report(nullptr);
    result_.exit_code = checked_.work.failed_with.value_or(0);
    if (!checked_.failure) return {};
    result_.findings = shortened(checked_.details, protocol::kMaxFindings / 2);
    return *checked_.failure;
  }

  Status finish_review(const checks::WorkChanges& changes) {
    EZ_ASSIGN(std::vector<checks::Finding> failures, take_check(changes));
    if (base_is_guessed_) excuse_no_steps();
    if (!checked_.steps.failure.empty())
      std::ranges::move(findings_of_steps(git_, changes, checked_.steps), std::back_inserter(failures));
    if (!checked_.failure && checks::has_check(place_.item()))
      std::ignore =
          checks::find_gaps(place_, rules_, changes, {}, checked_);  // nobody is asked to close them
    EZ_ASSIGN(const std::optional<checks::Finding> narrowed,
              checks::flag_settings_of_stranger(place_.job(), changes));
    if (narrowed) checked_.flags.insert(checked_.flags.begin(), *narrowed);
    ContinuedReview continued(place_, inputs_, changes);
    checks::RememberedReview::Reading read;
    EZ_ASSIGN(std::optional<checks::ReviewRecord> review, probe(changes, continued, read));
    const std::string& list_command = std::get<protocol::ReviewTask>(place_.item().task_kind).list_command;
    if (list_command.empty()) checked_.flags = checks::flags_by_cause(checked_);
    EZ_ASSIGN(const std::vector<checks::Finding> taken, accepted_.taken_tests());
    failures.insert(failures.end(), taken.begin(), taken.end());
    checked_.flags.insert(checked_.flags.begin(), failures.begin(), failures.end());
    if (list_command.empty()) {
      add_facts(changes);
      continued.finish(checked_, review ? &*review : nullptr, std::move(read));
    } else {
      EZ_ASSIGN(const std::vector<checks::Finding> escapes,
                checks::find_escapes(place_.job(), git_, changes, list_command, checked_.remarks));
      checked_.flags.insert(checked_.flags.begin(), escapes.begin(), escapes.end());
      // The list shows the change, whatever the tests did before.
      std::erase_if(checked_.remarks, [](const Remark& one) { return one.kind == "check_green_before"; });
    }
    if (stopped_ && !list_command.empty() && !checked_.flags.empty())
      stopped_->text += ", once you have decided";
    if (stopped_) checked_.remarks.push_back(*stopped_);
    std::ranges::move(remarks_on_dependencies(git_, base_, subject_.tip),
                      std::back_inserter(checked_.remarks));
    report(review ? &*review : nullptr);
    if (list_command.empty()) return {};
    result_.output.set("open", std::ssize(checked_.flags));
    result_.output.set("question", question_about(checked_.flags));
    if (review) result_.output.set("batches", batches_of_faults(*review));
    // A run that has only taken work over gets its branch by the merge of an empty commit.
    if (place_.item().conversation.bool_or("lacks_branch", false)) {
      EZ_ASSIGN(result_.commit, git_.text({"commit-tree", subject_.tip + "^{tree}", "-p", subject_.tip, "-m",
                                           "Take over the merged items"}));
    }
    return {};
  }

  void excuse_no_steps() {
    if (!checked_.evidence.steps) return;
    for (verdict::StepRecord& step : checked_.evidence.steps->ran) {
      if (!step.red_before && !step.reason.starts_with("it also fails without the change")) continue;
      step.red_before = false;
      step.result = verdict::StepResult::kNotTried;
      step.decides = true;
      step.reason = "it fails, and where the branch began is not known";
      checked_.remarks.push_back({"check_broken", step.name + std::string(kMayBeOfBranch), {}});
    }
  }

  // The cure is in the last line, where `ez review` looks for it.
  [[nodiscard]] std::string cause_and_cure(const checks::WorkChanges& changes) const {
    const SetupReport& setup = *place_.job().host.setup;
    const std::string failure = setup.trouble(TroubleKind::kFailure);
    const std::string cause = failure.empty() ? checks::last_words_of(checked_.details) : failure;
    const auto used = project::description_file_at(git_, base_);
    const auto own = project::description_file_at(git_, changes.work());
    if (used.ok() && own.ok() && !own->empty() && *own != *used && !is_of_stranger(place_.item())) {
      return cause + "\nthe change's own description is not used unasked; `ez env allow " +
             std::string(orchestration::kEnvironmentFile) + "` accepts it";
    }
    const std::string file(orchestration::kEnvironmentFile);
    if (used.ok() && used->empty() && !git_.top().empty() && !is_of_stranger(place_.item()) &&
        open_beneath(git_.top(), file).ok())
      return cause + "\nthis commit has no description; `ez env allow " + file +
             "` uses that of your checkout";
    if (!failure.empty()) return failure;
    const std::string other = setup.trouble();
    return cause + "\n" +
           (other.empty() ? "`--verify` names another check, and `ez env setup` sets the project up" : other);
  }

  // Records it as the check of a merge is recorded, and gives the failures that are due to the change.
  Result<std::vector<checks::Finding>> take_check(const checks::WorkChanges& changes) {
    const checks::CheckRun& work = checked_.work;
    verdict::CheckRecord ran = checks::check_record(work, checked_.more_suites);
    ran.commit = changes.work();
    ran.passed = !checked_.failure;
    if (checked_.failure && !work.failed_with) {  // it has no environment, or ran no tests
      EZ_ASSIGN(checks::CheckRun before,
                checks::run_clean_check(place_.job(), base_,
                                        {.reuse = checks::Reuse::kAny, .excused = work.excused}));
      if (work.refused) before.demand_tests();
      ran.failed_before = checks::regression_since(before, work).text.empty() && !before.passed();
    }
    if (ran.failed_before && work.failed_with && accepted_.has_fixed_check()) ran.failed_before = false;
    std::vector<checks::Finding> failures;
    if (checked_.failure && !ran.failed_before) failures = findings_of_check(place_, changes, checked_);
    // Tests that all fail for lack of their packages are no old failures.
    const bool lacks_packages = !checked_.failure && work.tests &&
                                work.tests->count(checks::TestOutcome::kPassed) == 0 &&
                                !place_.job().host.setup->trouble(TroubleKind::kFailure).empty();
    if (ran.failed_before || lacks_packages) {
      const std::string subject = work.failures().empty() ? "the check" : work.failures().front().id();
      const std::string lead =
          base_is_guessed_ ? subject + std::string(kMayBeOfBranch) + ".\n" : "the check cannot pass here: ";
      checked_.remarks.push_back(
          {"check_broken", shortened(lead + cause_and_cure(changes), protocol::kMaxRemarkBytes - 100), {}});
    }
    checked_.evidence.check = std::move(ran);
    return failures;
  }

  void add_facts(const checks::WorkChanges& changes) {
    std::vector<checks::Finding>& facts = checked_.evidence.facts;
    std::ranges::move(checks::tests_that_pass_before(git_, changes, checked_), std::back_inserter(facts));
    std::ranges::move(checks::changed_signatures(git_, changes), std::back_inserter(facts));
    for (checks::Finding& fact : facts) fact = checks::shortened_finding(fact);
  }

  Result<std::optional<checks::ReviewRecord>> probe(const checks::WorkChanges& changes,
                                                    const ContinuedReview& continued,
                                                    checks::RememberedReview::Reading& read) {
    const bool has_reviewer = rules_.review && !rules_.review->agents.empty();
    std::optional<checks::ReviewRecord> record;
    if (has_reviewer && orchestration::each::is_closing(place_.item().job, inputs_)) {
      record.emplace().cut_short("the job was stopped before its review");
      return record;
    }
    if (!subject_.works.empty()) return record;  // a push gets the checks alone
    if (has_reviewer || (rules_.review && continued.has_probes())) {
      protocol::TaskResult shares;
      checks::ProbeReview probes(place_, has_reviewer ? reviewer_of(request_) : checks::Reviewer(),
                                 *rules_.review, paths_, shares);
      // In a job with many items, the server hands on the last review.
      if (std::get<protocol::ReviewTask>(place_.item().task_kind).list_command.empty())
        continued.prepare(probes);
      const Status judged = probes.judge(changes, checked_);
      stopped_ = probes.finish();
      checks::add_share(result_, shares, "");
      EZ_TRY(judged);
      read = probes.reading();
      record = std::move(probes.record);
    }
    if (!has_reviewer) (record ? *record : record.emplace()).reason = why_no_reviewer(place_.item());
    return record;
  }

  const AttemptRequest& request_;
  const Value& inputs_;  // of the run
  const JudgedSubject& subject_;
  Workplace& place_;
  protocol::TaskResult& result_;
  const Git& git_ = *place_.workspace().git();
  const std::string base_ = place_.workspace().start();
  const orchestration::CheckRules rules_ = orchestration::check_rules_of(place_.item().checks);
  const checks::ProtectedPaths paths_ = checks::protected_paths_of(place_.item());
  const bool base_is_guessed_ = inputs_.bool_or(orchestration::kGuessedBase, false);
  AcceptedWork accepted_{place_, subject_};
  checks::JudgedWork checked_;
  std::optional<Remark> stopped_;  // of the review
};

protocol::WorkItem item_without_author(protocol::WorkItem item, const JudgedSubject& subject) {
  const bool applies = item.is<protocol::ApplyTask>();
  item.workspace.base = subject.base;
  if (applies) item = described_item(item).item;  // the person's branch says what the checks are
  item.prompt.clear();
  item.run_command.clear();
  item.knowledge.clear();
  item.inputs = Value::Map{};
  item.dependencies.clear();
  // A review is as strict as `ez do`. An apply also takes the work of written workflows.
  item.checks.set("gated", !applies);
  // A push continues the job's work, whose changes to tests are not asked about again.
  if (!applies && !subject.works.empty())
    item.conversation.set("follow_up", Value::Map{{"parent", subject.works.front()}});
  return item;
}

// Every check has a tree of its own, so the place from which they start needs none.
Status review_without_checkout(const AttemptRequest& given, protocol::TaskResult& result) {
  EZ_ASSIGN(const Git git, Git::open(given.job.item.workspace.repository));
  EZ_ASSIGN(const JudgedSubject subject, read_judged_subject(given.job.item, git));
  const protocol::WorkItem item = item_without_author(given.job.item, subject);
  const AttemptRequest request = given.of(given.job.of(item));
  const Job& job = request.job;
  WorkspaceRequest tree = view_of(item, "");
  tree.mode = WorkspaceMode::kNone;
  tree.git = git;
  tree.commit = subject.base;
  EZ_ASSIGN(Workspace workspace, job.host.workspaces.create(tree));
  Workplace place(job, workspace, {});
  Status status = CommitReview(request, given.job.item.inputs, subject, place, result).run();
  remove_workspace(job, std::move(workspace));
  return status;
}

}  // namespace

protocol::TaskResult review_commit(const AttemptRequest& request) {
  protocol::TaskResult result = unfinished_result(request.job);
  const Status status = review_without_checkout(request, result);
  conclude(request.job, status, result);
  return result;
}

}  // namespace ez::agents
