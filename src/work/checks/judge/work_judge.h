// Judges the work of an attempt whose item has `checks`: checks, acceptance and review, with the author
// mending in between, until the work is taken, refused, or left to a person.
//
// Threads: of the Workplace.
#pragma once

#include <functional>
#include <string>

#include "checks/acceptance/acceptance.h"
#include "checks/judge/early_review.h"
#include "checks/probes/probe_review.h"
#include "checks/probes/review.h"
#include "checks/trials/gaps.h"
#include "checks/trials/judged_work.h"

namespace ez::agents {

class WorkJudge {
 public:
  // Gives the failure to the author, as Runner::fix() does. True: there is new work to judge.
  using Mend = std::function<Result<bool>(const Error& failure, const std::string& text)>;
  // Gives the author the messages that wait. True: there were some.
  using Hear = std::function<Result<bool>()>;

  // The place outlives this; report() does not need its workspace. `on_review`: the check has passed, and a
  // reviewer is already at work.
  WorkJudge(Workplace& place, checks::AskColleague ask, checks::Reviewer reviewer, Hear hear = {},
            std::function<void()> on_review = {}, std::function<bool()> has_message = {});

  // Before the work: a test that was written for it comes into the workspace.
  [[nodiscard]] Status begin();
  // In the prepared place, so that nobody is paid for work that cannot be judged. ACCEPTANCE_UNTRIED.
  [[nodiscard]] Status check_tools();
  // For /ez/check: all runs that judge() would make on that commit, and then does not repeat. On any one
  // thread, but only while the author has its turn.
  [[nodiscard]] Result<checks::JudgedWork> check_draft(const Job& job, const std::string& commit);
  // After the work, and again after a message. Fine also when a person has to decide. `exit_code` gets that
  // of a check that failed.
  [[nodiscard]] Status judge(const Mend& mend, std::optional<std::int64_t>& exit_code, bool answered);
  // After the commit, however it ended.
  void report(protocol::TaskResult& result);

 private:
  // Work whose checks have passed, kept while its author goes on.
  struct Passed {
    std::string commit;
    checks::JudgedWork judged;
    std::optional<checks::ReviewRecord> review;
  };

  // The latest check, before any review.
  struct Checked {
    std::string commit;
    std::optional<std::string> state;  // what it saw besides the tree; nullopt: not known
    checks::JudgedWork judged;
    bool has_acceptance = false;
  };

  [[nodiscard]] bool has_new_request() const;
  // Work that a message has asked for is never taken back, and gets a review of its own.
  void take_new_request();
  // True: there is new work to judge.
  [[nodiscard]] Result<bool> judge_once(const Mend& mend);
  // Sets checked_. Work that is as it was at the last check is not checked again.
  [[nodiscard]] Status check_unless_unchanged(const Workplace& place, const std::string& commit,
                                              const std::function<Result<checks::JudgedWork>()>& run);
  // Sets last_.
  [[nodiscard]] Status check(const checks::WorkChanges& changes);
  [[nodiscard]] Result<checks::JudgedWork> check_beside_review(const checks::WorkChanges& changes);
  [[nodiscard]] Status add_acceptance(const checks::WorkChanges& changes, checks::JudgedWork& judged);
  [[nodiscard]] Result<bool> ask_reviewers(const checks::WorkChanges& changes, const Mend& mend);
  [[nodiscard]] Result<bool> tell_findings(const Mend& mend, const std::string& lead);
  [[nodiscard]] Result<bool> tell_old_failures(const Mend& mend);
  [[nodiscard]] Passed as_passed() const;
  [[nodiscard]] Status go_back_to(const Passed& passed, const Error& why);
  // Of work that has passed. Its author may add tests, once; unless that passes too, it is undone.
  [[nodiscard]] Status close_gaps(const Mend& mend);
  // An error: what the author has changed is not taken.
  [[nodiscard]] Status ask_for_tests(const Mend& mend);
  [[nodiscard]] Status is_as_judged(const std::string& commit) const;

  Workplace& place_;
  const checks::AskColleague ask_;
  const Hear hear_;
  const std::function<void()> on_review_;
  const std::function<bool()> has_message_;
  checks::EarlyReview early_;
  const checks::Reviewer reviewer_;
  std::string request_;  // by which the work is judged
  const Git git_;
  const orchestration::CheckRules rules_;
  const checks::ProtectedPaths paths_;
  checks::Acceptance acceptance_;
  std::string base_;
  std::string judged_;
  std::optional<checks::WorkChanges> changes_;  // of judged_; nullopt: it was not judged
  checks::JudgedWork last_;
  Checked checked_;
  checks::Gaps gaps_;
  checks::Review review_;
  std::uint32_t rounds_ = 0;
  bool baseline_suffices_ = false;      // as long as nothing is changed
  std::optional<Code> fix_stopped_by_;  // the limit that the author met when it was told of findings
  bool told_flags_ = false;
  bool told_old_failures_ = false;
  protocol::TaskResult shares_;  // of the reviewers and the acceptance agents
  std::optional<checks::ProbeReview> probes_;
  std::int64_t dropped_review_microusd_ = 0;
  std::string early_examples_;            // those that fail beside a failed check, for the author
  std::optional<Passed> before_fix_;      // of the probes' findings
  std::chrono::milliseconds reserve_{0};  // of the time, to go back to that
};

}  // namespace ez::agents
