// Judges the work of an attempt whose item has `checks`: examination and review, with the author mending in
// between, until the work is taken, refused, or left to a person.
//
// Threads: of the Attempt.
#pragma once

#include <functional>
#include <string>

#include "agents/checks/examination.h"
#include "agents/checks/review.h"

namespace ez::agents {

class WorkJudge {
 public:
  // As Attempt::Body::mend().
  using Mend = std::function<Result<bool>(const Error& failure, const std::string& text)>;

  // The attempt has its workspace, and outlives this.
  explicit WorkJudge(Attempt& attempt);

  // Before the work: a test that was written for it comes into the workspace.
  [[nodiscard]] Status begin();
  // After the work. Fine also when a person has to decide.
  [[nodiscard]] Status judge(const Mend& mend);
  // After the commit, however it ended.
  void report(protocol::TaskResult& result);

 private:
  // True: there is new work to judge.
  [[nodiscard]] Result<bool> judge_once(const Mend& mend);
  [[nodiscard]] Result<bool> ask_reviewers(const checks::WorkChanges& changes, const Mend& mend);
  [[nodiscard]] Status is_as_judged(const std::string& commit) const;

  Attempt& attempt_;
  const Git git_;
  const orchestration::CheckRules rules_;
  const checks::ProtectedPaths paths_;
  std::string base_;
  std::string judged_;
  checks::Examination last_;
  checks::Review review_;
  std::uint32_t rounds_ = 0;
  bool told_doubts_ = false;
  protocol::TaskResult shares_;  // of the reviewers
};

}  // namespace ez::agents
