#include "verdict/derive.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "base/name_list.h"
#include "verdict/findings.h"
#include "verdict/labels.h"
#include "verdict/project_steps.h"
#include "verdict/review.h"
#include "verdict/steps.h"

namespace ez::verdict {
namespace {

// Empty: the task has not stopped short.
std::string why_stopped(const TaskFacts& task) {
  const std::string of = task.is_whole_job ? "" : " of " + task.id, it = task.is_whole_job ? "it" : task.id;
  switch (task.progress) {
    case Progress::kFlagged:
      return "the work" + of + " is flagged";
    case Progress::kConflicting:
      return "the work" + of + " does not merge";
    case Progress::kCheckFailed:
      return "a check fails with the work" + of;
    case Progress::kFailed:
      return it + " ended with " + task.error_code;
    case Progress::kBlocked:
      return "the agent" + of + " cannot go on";
    case Progress::kCancelled:
      return it + " was cancelled";
    default:
      return "";
  }
}

bool failed_untouched(const TaskFacts& task, const std::string& command) {
  if (task.checks.empty() || task.checks[0].command != command) return false;
  const auto is_red = [](const RunRecord& run) { return run.tree == "before" && !run.passed; };
  return task.evidence.red_before && std::ranges::any_of(task.evidence.runs, is_red);
}

// For the end of a check's step.
std::string borrowed_packages(const RunFacts& run) {
  for (const TaskFacts& task : run.tasks) {
    const auto remark = std::ranges::find(task.remarks, kBorrowedRemark, &Finding::kind);
    if (task.progress == Progress::kMerged && remark != task.remarks.end())
      return ", " + remark->text.substr(remark->text.find(' ') + 1);
  }
  return "";
}

class Deriver {
 public:
  explicit Deriver(const RunFacts& run) : run_(run), project_(project_steps_of(run)) {}

  Verdict derive() {
    if (run_.goal) take_goal(*run_.goal);
    for (const TaskFacts& task : run_.tasks) take_task(task);
    std::ranges::stable_sort(checks_, {}, [](const NamedStep& one) { return rank_of(one.step); });
    std::tie(out_.outcome, out_.summary) = run_.goal ? decide_goal(*run_.goal) : decide();
    add_project_steps();
    if (run_.items) add_items(*run_.items);
    if (run_.goal && run_.is_settled) add_unexplored(run_.goal->unexplored);
    if (std::ranges::any_of(run_.tasks, &TaskFacts::only_reviews)) decide_by_open_findings();
    for (const TaskFacts& task : run_.tasks) {
      // A goal plans other work in the place of a task that failed.
      const std::string why = run_.goal ? "" : why_stopped(task);
      if (why.empty()) continue;
      if (&task != named_) out_.findings.push_back({"not_merged", Severity::kWarning, "", why});
      if (!task.item.empty())
        out_.findings.push_back({"item_left", Severity::kWarning, task.id, task.item + " is left"});
    }
    const std::string packages = borrowed_packages(run_);
    for (NamedStep& check : checks_) {
      check.step.text += packages + std::exchange(limits_, "");
      out_.steps.push_back(std::move(check.step));
    }
    out_.steps.insert(out_.steps.end(), project_.steps.begin(), project_.steps.end());
    std::ranges::stable_sort(out_.steps, {}, [](const Step& step) {
      return std::pair(step.kind == StepKind::kRedBefore, rank_of(step));
    });
    std::ranges::stable_sort(out_.findings, {}, &Finding::severity);
    const std::optional<ReviewStep> review = review_step_of(run_);
    keep_first(out_.steps, review ? kMaxSteps - 1 : kMaxSteps);
    if (review) add_review(*review);
    limit_open_points(out_);
    keep_first(out_.findings, kMaxFindings);
    for (Finding& finding : out_.findings) {
      if (finding.label.empty()) label_finding(finding);
    }
    return std::move(out_);
  }

 private:
  using Decision = std::pair<Outcome, std::string>;
  struct NamedStep {
    std::string name;
    Step step;
  };

  static std::pair<StepResult, bool> rank_of(const Step& step) { return {step.result, step.reason.empty()}; }

  template <typename Item>
  void keep_first(std::vector<Item>& items, std::size_t count) {
    if (items.size() <= count) return;
    out_.left_out += static_cast<std::int64_t>(items.size() - count);
    items.resize(count);
  }

  // Each suite is a check of its own, unless the whole has failed for another reason.
  void take_check(const CheckFacts& check, const std::string& task, const Evidence& evidence) {
    const CheckRecord& whole = check.last_run;
    const std::vector<SuiteRecord> suites = whole.tests ? whole.tests->suites : std::vector<SuiteRecord>();
    const bool fails =
        std::ranges::any_of(suites, [](const SuiteRecord& one) { return !one.passed && !one.failed_before; });
    if (suites.empty() || (!whole.passed.value_or(false) && !whole.failed_before && !fails))
      return take_suite(check, task, evidence);
    for (const SuiteRecord& suite : suites) {
      CheckFacts one{suite.command.empty() ? check.command : suite.command, whole, suite.name, check.kind};
      one.last_run.passed = suite.passed;
      one.last_run.failed_before = suite.failed_before;
      one.last_run.tests = {suite.tests.value_or(Counts{.partial = true}), {}, whole.tests->joint};
      one.last_run.old_failures = suite.old_failures;
      take_suite(one, task, evidence);
    }
  }

  // Tasks with the same check share a step, which says the worst that is known.
  void take_suite(const CheckFacts& check, const std::string& task, const Evidence& evidence) {
    Step step = step_on(run_.commit, check, evidence);
    if (!run_.is_settled && step.commit != run_.commit) return;
    if (!check.last_run.superseded_by.empty()) {
      step.tasks = {task};
      out_.steps.push_back(std::move(step));
      return;
    }
    has_old_failures_ = has_old_failures_ || check.last_run.old_failures > 0;
    // Counts of the final tree tell whether a later task has fixed them.
    if (evidence.tests && (!step.tests || step.tests->failed > 0))
      old_failures_.insert(evidence.tests->old_failures.begin(), evidence.tests->old_failures.end());
    old_failures_.insert(check.last_run.old_failure_names.begin(), check.last_run.old_failure_names.end());
    const auto [place, is_new] = places_.try_emplace(check.name + check.command, checks_.size());
    if (is_new) checks_.push_back({name_of(check), step});
    Step& known = checks_[place->second].step;
    if (rank_of(step) < rank_of(known)) known = std::move(step);
    if (!task.empty() && known.tasks.size() < kMaxListedNames) known.tasks.push_back(task);
  }

  void take_goal(const GoalFacts& goal) {
    if (!run_.is_settled) return;
    Step step{StepKind::kRequirements, goal.met ? StepResult::kPassed : StepResult::kFailed, tally_of(goal)};
    step.commit = run_.commit;
    out_.steps.push_back(std::move(step));
    for (const CheckFacts& check : goal.checks) take_check(check, "", {});
  }

  void add_items(const ItemFacts& items) {
    // The list shows the change, whatever the tests did before. Its findings are of no one task.
    std::erase_if(out_.findings, [](const Finding& finding) { return finding.kind == "check_green_before"; });
    for (Finding& finding : out_.findings) finding.task.clear();
    if (items.total == 0 && out_.outcome == Outcome::kUnchanged)
      out_.summary = "the list is empty, so there is nothing to do";
    if (out_.outcome != Outcome::kChecked && out_.outcome != Outcome::kPartlyChecked &&
        out_.outcome != Outcome::kNotChecked)
      return;
    // The list is all that speaks for an item that nobody has touched, and a silent command lists nothing.
    const bool has_untouched = std::ranges::any_of(out_.findings, [](const Finding& one) {
      return one.kind == "items_unchanged" || one.kind == "item_hidden";
    });
    if ((items.left > 0 || has_untouched) && out_.outcome == Outcome::kChecked)
      out_.outcome = Outcome::kPartlyChecked;
    out_.summary.insert(0, std::to_string(items.total - items.left) + " of " + std::to_string(items.total) +
                               (has_untouched ? " items are off the list, but not all of them were changed; "
                                              : " items are done; "));
    for (const auto& [cause, names] : items.left_by_cause)
      out_.findings.push_back(
          {"item_left", Severity::kWarning, "", "left: " + name_list(names) + " (" + cause + ")"});
  }

  void add_unexplored(const std::string& why) {
    if (why.empty()) return;
    if (out_.outcome == Outcome::kChecked) out_.outcome = Outcome::kPartlyChecked;
    out_.summary += "; " + why;
  }

  void take_task(const TaskFacts& task) {
    const bool is_merged = task.progress == Progress::kMerged;
    if (run_.goal && !is_merged && task.progress != Progress::kFlagged) return;
    if (task.progress == Progress::kAnswered) return;
    for (Finding& finding : findings_of(task)) out_.findings.push_back(std::move(finding));
    limits_ += limits_of(task);
    if (auto step = step_before_merge(task)) out_.steps.push_back(std::move(*step));
    if (!is_merged) return;
    if (const auto origin = origin_of(task)) out_.origin = std::min(*origin, out_.origin.value_or(*origin));
    if (run_.goal) return;
    if (task.checks.empty()) unchecked_.push_back(task.id);
    for (const CheckFacts& check : task.checks)
      take_check(check, task.id, &check == task.checks.data() ? task.evidence : kNoEvidence);
    if (auto step = red_before_step(task)) out_.steps.push_back(std::move(*step));
  }

  // A review that nobody could be asked for leaves the outcome to the checks.
  void add_review(const ReviewStep& review) {
    out_.steps.push_back(review.step);
    if (review.leaves_doubt && out_.outcome == Outcome::kChecked) out_.outcome = Outcome::kPartlyChecked;
    if (!review.reservation.empty() && !out_.summary.empty()) out_.summary += "; " + review.reservation;
  }

  void add_project_steps() {
    out_.findings.insert(out_.findings.end(), project_.findings.begin(), project_.findings.end());
    if (out_.outcome != Outcome::kChecked) return;
    // The summary gives one reservation. The steps and findings have them all.
    if (!project_.shortfall.empty()) {
      out_.summary += ", but " + project_.shortfall;
      out_.outcome = Outcome::kPartlyChecked;
    } else if (project_.has_old_failures) {
      out_.summary += "; other steps have old failures";
    } else if (project_.has_untried) {
      out_.summary += "; some steps were not tried";
    }
  }

  void decide_by_open_findings() {
    const auto failed = std::ranges::find(project_.steps, StepResult::kFailed, &Step::result);
    const auto open = std::ranges::count(out_.findings, Severity::kReview, &Finding::severity);
    if (!checks_.empty() && checks_[0].step.result == StepResult::kFailed) {
      out_.summary = checks_[0].name + " fails with the change";
    } else if (failed != project_.steps.end() &&
               std::ranges::count(out_.findings, "step_failed", &Finding::kind) > 0) {
      out_.outcome = Outcome::kFailed;
      out_.summary = failed->text + " fails with the change";
    } else if (open > 0) {
      out_.outcome = Outcome::kNeedsReview;
      out_.summary.insert(0, std::to_string(open) + (open == 1 ? " finding; " : " findings; "));
    }
  }

  [[nodiscard]] bool has(Progress progress) const {
    return std::ranges::count(run_.tasks, progress, &TaskFacts::progress) > 0;
  }

  std::optional<Decision> decide_by(std::initializer_list<std::pair<Progress, Outcome>> stops) {
    for (const auto& [progress, outcome] : stops) {
      const auto task = std::ranges::find(run_.tasks, progress, &TaskFacts::progress);
      if (task == run_.tasks.end()) continue;
      named_ = &*task;
      return Decision(outcome, why_stopped(*task));
    }
    return std::nullopt;
  }

  std::optional<Decision> decide_by_waiting_work() {
    return decide_by(
        {{Progress::kFlagged, Outcome::kNeedsReview}, {Progress::kConflicting, Outcome::kNeedsReview}});
  }

  Decision decide() {
    if (auto waits = decide_by_waiting_work()) return *waits;
    // A workflow may go on without a task. The verdict is then about the work that it has.
    const bool goes_on =
        run_.failure.empty() && (run_.is_settled ? has(Progress::kMerged) : has(Progress::kUnderWay));
    if (!goes_on) {
      if (auto stopped = decide_by({{Progress::kCheckFailed, Outcome::kFailed},
                                    {Progress::kBlocked, Outcome::kBlocked},
                                    {Progress::kFailed, Outcome::kFailed}}))
        return *stopped;
    }
    if (!run_.failure.empty()) return {Outcome::kFailed, "the run ended with " + run_.failure};
    if (has(Progress::kUnderWay)) return {Outcome::kPending, ""};
    if (has(Progress::kMerged)) return run_.is_settled ? decide_merged() : Decision(Outcome::kPending, "");
    if (auto cancelled = decide_by({{Progress::kCancelled, Outcome::kNotChecked}})) return *cancelled;
    if (has(Progress::kAnswered)) return {Outcome::kAnswered, "nothing was changed"};
    return {Outcome::kUnchanged, ""};
  }

  // Work that was broken off is not whole, whatever the checks say of it.
  Decision decide_merged() {
    Decision decision = decide_by_checks();
    if (decision.first != Outcome::kChecked) return decision;
    const auto stopped = decide_by(
        {{Progress::kBlocked, Outcome::kPartlyChecked}, {Progress::kCancelled, Outcome::kPartlyChecked}});
    std::vector<std::string> left;
    for (const TaskFacts& task : run_.tasks) {
      if (!task.item.empty() && !why_stopped(task).empty()) left.push_back(task.id);
    }
    if (!stopped && !left.empty())
      return {Outcome::kPartlyChecked,
              decision.second + ", but " + first_names(left) + (left.size() == 1 ? " is left" : " are left")};
    return stopped ? Decision(stopped->first, decision.second + ", but " + stopped->second) : decision;
  }

  static std::string tally_of(const GoalFacts& goal) {
    return std::to_string(goal.holding) + " of " + std::to_string(goal.requirements) + " requirements hold";
  }

  Decision decide_goal(const GoalFacts& goal) {
    if (!run_.is_settled) return decide_by_waiting_work().value_or(Decision(Outcome::kPending, ""));
    if (!goal.met) return {Outcome::kFailed, "the goal is not met; " + tally_of(goal)};
    if (goal.holding == 0) return {Outcome::kNotChecked, tally_of(goal)};
    if (checks_.empty())
      return {goal.holding == goal.requirements ? Outcome::kChecked : Outcome::kPartlyChecked,
              tally_of(goal)};
    const auto [outcome, summary] = decide_by_checks();
    const bool is_whole = outcome == Outcome::kChecked && goal.holding == goal.requirements;
    return {is_whole ? Outcome::kChecked : Outcome::kPartlyChecked, tally_of(goal) + "; " + summary};
  }

  [[nodiscard]] Decision decide_by_checks() const {
    if (checks_.empty() && !project_.passed.empty()) {
      // The tests may be among what cannot run here.
      return {project_.has_untried ? Outcome::kPartlyChecked : Outcome::kChecked,
              first_names(project_.passed) + (project_.passed.size() == 1 ? " passes" : " pass") +
                  " (no tests were run)"};
    }
    if (checks_.empty())
      return {Outcome::kNotChecked, project_.steps.empty() ? "there is no check" : "no tests were run"};
    const auto& [name, worst] = checks_.front();
    const Outcome less =
        checks_.back().step.result == StepResult::kPassed ? Outcome::kPartlyChecked : Outcome::kNotChecked;
    if (worst.result == StepResult::kFailed) {
      const std::string fails = name + " fails on the final tree";
      return worst.reason.empty() ? Decision(Outcome::kFailed, fails)
                                  : Decision(less, fails + "; " + worst.reason);
    }
    if (worst.result == StepResult::kNotTried) return {less, name + " shows nothing, since " + worst.reason};
    if (!worst.reason.empty()) return {less, name + " passes" + exceptions() + ", but " + worst.reason};
    const auto was_red = [this](const TaskFacts& task) {
      return failed_untouched(task, checks_[0].step.command);
    };
    std::string passes = name + " passes";
    if (checks_.size() > 2) {
      passes = std::to_string(checks_.size()) + " checks pass";
    } else if (checks_.size() == 2) {
      passes = name + " and " + checks_[1].name + " pass";
    } else if (exceptions().empty() && !run_.goal && std::ranges::any_of(run_.tasks, was_red)) {
      passes = name + " failed before and passes now";
    }
    if (unchecked_.empty()) return {Outcome::kChecked, passes + exceptions()};
    return {less, passes + exceptions() + ", but there is no check for " + first_names(unchecked_)};
  }

  [[nodiscard]] std::string exceptions() const {
    if (!has_old_failures_ && old_failures_.empty()) return "";
    const std::string names = first_names({old_failures_.begin(), old_failures_.end()});
    return " except for tests that failed before" + (names.empty() ? "" : " (" + names + ")");
  }

  static inline const Evidence kNoEvidence;
  const RunFacts& run_;
  const ProjectSteps project_;
  std::vector<NamedStep> checks_;  // those that decide
  std::map<std::string, std::size_t> places_;
  std::vector<std::string> unchecked_;
  std::set<std::string> old_failures_;
  std::string limits_;
  bool has_old_failures_ = false;
  const TaskFacts* named_ = nullptr;  // by the summary
  Verdict out_;
};

}  // namespace

Verdict derive(const RunFacts& run) { return Deriver(run).derive(); }

}  // namespace ez::verdict
