#include "verdict/review.h"

#include <algorithm>
#include <set>

#include "base/name_list.h"
#include "verdict/brief.h"
#include "verdict/labels.h"
#include "verdict/steps.h"

namespace ez::verdict {
namespace {

// It fails, and only the lack of a quote keeps it from stopping a person.
bool is_unanswered_failure(const Finding& finding) {
  return finding.kind == "probe_refused" && finding.severity == Severity::kWarning &&
         (!finding.probe || finding.probe->dispute.empty());
}

struct ReviewTally {
  std::vector<std::string> tasks, unread;
  std::set<std::string> reviewers, reasons;
  bool is_whole = true, is_cut_short = false;
  std::int64_t probes = 0, reproduced = 0, fixed = 0, open = 0, unanswered = 0;
  ExampleCounts examples;

  void add(const std::string& task, const ReviewEvidence& review) {
    const auto count = [&](std::int64_t ProbeCounts::*member) {
      return std::clamp<std::int64_t>(review.probes.value_or(ProbeCounts()).*member, 0, INT32_MAX);
    };
    if (tasks.size() < kMaxListedNames) tasks.push_back(task);
    const std::string_view state = review.state;
    if (state == "reviewed" || state == "partly")
      reviewers.emplace(review.agent_type.empty() ? "an agent" : review.agent_type);
    probes += std::max(count(&ProbeCounts::tried), count(&ProbeCounts::handed_in));
    for (const auto member : {&ExampleCounts::held, &ExampleCounts::failed, &ExampleCounts::withdrawn})
      examples.*member += std::clamp<std::int64_t>(review.examples.*member, 0, INT32_MAX);
    reproduced += count(&ProbeCounts::reproduced);
    fixed += count(&ProbeCounts::fixed);
    open += std::ranges::count_if(review.findings, [](const Finding& finding) {
      return finding.severity == Severity::kReview && finding.probe;
    });
    if (state == "reviewed") return;
    is_whole = false;
    is_cut_short = is_cut_short || review.cut_short;
    if (!review.reason.empty()) reasons.emplace(review.reason);
    unread.insert(unread.end(), review.unread.begin(), review.unread.end());
  }

  [[nodiscard]] std::string text() const {
    if (const std::string held = examples_text(examples); !held.empty())
      return held + (fixed > 0 ? ", " + count_of(fixed, "bug") + " caught and fixed" : "");
    return count_of(probes, "probe") + ", " + std::to_string(reproduced) + " reproduced" +
           (reproduced > 0 ? ", " + std::to_string(fixed) + " fixed" : "");
  }
};

}  // namespace

std::optional<ReviewStep> review_step_of(const RunFacts& run) {
  ReviewTally all;
  for (const TaskFacts& task : run.tasks) {
    const std::optional<ReviewEvidence>& review = task.evidence.review;
    if (!review || (task.progress != Progress::kMerged && task.progress != Progress::kFlagged)) continue;
    all.add(task.id, *review);
    all.unanswered += std::ranges::count_if(review->findings, is_unanswered_failure);
  }
  if (all.tasks.empty()) return std::nullopt;
  ReviewStep out{{StepKind::kReview, StepResult::kNotTried, "review"},
                 "not reviewed",
                 all.is_cut_short || all.unanswered > 0};
  // "Not reviewed" would be an odd end of a review for which nobody has asked an agent.
  const auto has_only_checks = [](const TaskFacts& task) {
    return task.only_reviews && task.evidence.review && task.evidence.review->agent_type.empty();
  };
  if (std::ranges::all_of(run.tasks, has_only_checks)) out.reservation = "no agent read it";
  Step& step = out.step;
  step.tasks = all.tasks;
  step.examples = all.examples;
  if (!all.reasons.empty()) step.reason = first_names({all.reasons.begin(), all.reasons.end()});
  if (!all.unread.empty())
    step.reason += (step.reason.empty() ? "not read: " : "; not read: ") + first_names(all.unread);
  if (!all.reviewers.empty()) {
    step.result = all.open + all.unanswered > 0 ? StepResult::kFailed : StepResult::kPassed;
    step.text += " by " + first_names({all.reviewers.begin(), all.reviewers.end()}) + " (" + all.text() + ")";
    out.reservation = all.is_whole ? "" : "partly reviewed";
  }
  if (all.open > 0) {
    out.reservation = std::to_string(all.open) + (all.open == 1 ? " probe fails" : " probes fail") +
                      (all.is_whole ? "" : "; " + out.reservation);
  } else if (const std::int64_t failed = std::max(all.examples.failed, all.unanswered); failed > 0) {
    out.reservation = join_present(
        {count_of(failed, "example") + (failed == 1 ? " fails" : " fail"), out.reservation}, "; ");
  }
  if (!step.reason.empty()) step.text += "; " + step.reason;
  return out;
}

std::string examples_text(const ExampleCounts& examples) {
  if (examples.held + examples.failed == 0) return "";
  if (examples.held == 0)
    return count_of(examples.failed, "example") + (examples.failed == 1 ? " fails" : " fail");
  return (examples.failed > 0 ? std::to_string(examples.held) + " of " : "") +
         count_of(examples.held + examples.failed, "example") + (examples.held == 1 ? " holds" : " hold");
}

void limit_open_points(Verdict& verdict) {
  std::size_t seen = 0;
  verdict.left_out += static_cast<std::int64_t>(std::erase_if(verdict.findings, [&](const Finding& one) {
    return one.kind == "open_point" && ++seen > kMaxOpenPoints;
  }));
}

bool quotes_reviewer(const Finding& finding) {
  return finding.kind.starts_with("probe_") || finding.kind == "review_note" ||
         finding.kind == "change_asked" || finding.kind == "open_point" ||
         finding.kind == "examples_outdated";
}

bool may_be_dismissed(const Finding& finding) {
  return !finding.key.empty() && !finding.kind.ends_with("_failed");
}

Value without_quotes(const Value& verdict) {
  std::optional<Verdict> read = verdict_in(Value::Map{{"verdict", verdict}});
  if (!read) return verdict;
  for (Finding& finding : read->findings) {
    finding.probe.reset();
    if (!quotes_reviewer(finding) && finding.kind != "item_left") continue;
    finding.text = finding.label;
    finding.command.clear();
    label_finding(finding);
  }
  return to_value(*read);
}

}  // namespace ez::verdict
