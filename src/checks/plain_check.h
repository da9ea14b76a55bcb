// The check of work whose item has no `checks`: `verify` in the author's own workplace, and once more in a
// new environment when the work has changed what is to be installed.
//
// Threads: of the Workplace.
#pragma once

#include "checks/run_check.h"

namespace ez::agents::checks {

class PlainCheck {
 public:
  // Before the place is prepared. It outlives this.
  explicit PlainCheck(Workplace& place) : place_(place), key_stamps_(key_stamps()) {}

  struct Verdict {
    Status status;
    std::string text;                       // the end of what it printed
    std::optional<std::int64_t> exit_code;  // nullopt: that of the work stands
  };
  // Of the work as it is now; any number of times.
  [[nodiscard]] Verdict run();

 private:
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
  bool repeated_ = false;         // as in run_check_with_cache()
};

}  // namespace ez::agents::checks
