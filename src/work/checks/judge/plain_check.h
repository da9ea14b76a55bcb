// The check of work whose item has no `checks`: `verify` in the author's own workplace, and once more in a
// new environment when the work has changed what is to be installed. Its verdict goes into the cache only
// when that workplace is the same as a fresh one of the work's commit.
//
// Threads: of the Workplace.
#pragma once

#include "checks/run/run_check.h"

namespace ez::agents::checks {

class PlainCheck {
 public:
  // Before the place is prepared. It outlives this.
  explicit PlainCheck(Workplace& place) : place_(place), key_stamps_(key_stamps()) {}

  struct Verdict {
    Status status;
    std::string text;                       // the end of what it printed
    std::optional<std::int64_t> exit_code;  // nullopt: that of the work stands
    std::chrono::milliseconds took{0};
    std::vector<Remark> remarks = {};
  };
  // Of the work as it is now; any number of times. A failure stands until something has changed.
  [[nodiscard]] Verdict run();

 private:
  [[nodiscard]] CheckRun run_in_place();
  // Keeps what a script has built for the later runs of its check. False: nothing.
  bool keep_built_files(bool may_have_any) const;
  // Of all that the check can see and the author can change; nullopt: it cannot be told.
  [[nodiscard]] std::optional<std::string> state_stamp() const;
  // Of the files that decide what the environment holds.
  [[nodiscard]] std::string key_stamps() const;
  // False: the work has touched neither those files nor what the setup read.
  [[nodiscard]] bool may_need_new_environment() const;
  // Replaces the verdict where the work needs another environment; the errors are those of the workplace.
  [[nodiscard]] Status check_in_new_environment(Verdict& verdict);
  // Returns why a guessed setup gave no environment for that commit.
  std::string check_commit(const std::string& commit, Verdict& verdict) const;

  Workplace& place_;
  const std::string key_stamps_;  // as the work found them
  bool repeated_ = false;         // it has failed with earlier outputs, and gets no more
  Verdict last_;
  std::optional<std::string> failed_in_;  // state_stamp() after last_, if that failed
};

}  // namespace ez::agents::checks
