// Step: the task's `verify`, protected where the item has `checks`. The author may fix what it finds, and the
// work is then checked again.
#pragma once

#include "checks/items/item_check.h"
#include "checks/judge/plain_check.h"
#include "checks/judge/work_judge.h"

namespace ez::agents {

// A check that is over so soon is repeated on the files as they were before, to see whether it says anything.
inline constexpr std::chrono::milliseconds kQuickCheck{5'000};

struct CheckRequest {
  Workplace& place;
  checks::AskColleague ask;   // reviewers
  WorkJudge::Mend fix;        // the author
  checks::Reviewer reviewer;  // with probes
  WorkJudge::Hear hear = {};
  std::function<void()> on_review = {};  // as in WorkJudge
  std::function<bool()> has_message = {};
};

class CheckStep {
 public:
  // Before the place is prepared. It outlives this.
  explicit CheckStep(CheckRequest request);

  // Before the work: a test that was written for it comes into the workspace.
  [[nodiscard]] Status begin() { return judge_ ? judge_->begin() : Status(); }
  // Once the place is prepared: whether this worker has what the check needs.
  [[nodiscard]] Status check_tools() { return judge_ ? judge_->check_tools() : Status(); }
  // After the work. `exit_code` is that of the work, and gets that of a check that failed.
  [[nodiscard]] Status run(std::optional<std::int64_t>& exit_code, bool answered);
  // After the commit, however it ended: evidence and remarks, or that a person has to decide.
  void report(protocol::TaskResult& result);

  [[nodiscard]] checks::ItemCheck* items() { return items_ ? &*items_ : nullptr; }
  [[nodiscard]] WorkJudge* judge() { return judge_ ? &*judge_ : nullptr; }
  [[nodiscard]] const std::string& findings() const { return findings_; }  // of the last check that failed
  // False: nothing keeps the work from changing its own check.
  [[nodiscard]] bool protects() const {
    return (judge_ || items_) && job_.item.checks.bool_or("protect", true);
  }

 private:
  const Job job_;
  const WorkJudge::Mend fix_;
  std::optional<WorkJudge> judge_;  // one of the three, or none without a `verify`
  std::optional<checks::PlainCheck> plain_;
  std::optional<checks::ItemCheck> items_;
  std::vector<Remark> remarks_;  // of the plain check
  std::string findings_;
  std::chrono::milliseconds took_{0};  // by the last plain check
};

}  // namespace ez::agents
