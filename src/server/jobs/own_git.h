// The person's own git, with their settings, filters, credentials and terminal. It runs outside the sandbox.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "base/result.h"

namespace ez::jobs {

inline constexpr std::chrono::minutes kHookPatience{30};  // a pre-commit hook may run the tests

struct OwnGitCall {
  std::vector<std::string> arguments;
  std::string index = "";  // in place of theirs
  std::string input = "";
  bool runs_hooks = false;
  std::vector<std::string> settings = {};  // NAME=value, over theirs
  bool is_interruptible = false;           // also by a signal that only ez has got (held_signals.h)
};

// What it prints. GIT_FAILED.
[[nodiscard]] Result<std::string> own_git(const std::string& repository, const OwnGitCall& call);
// The same with hooks, and without blanks around it.
[[nodiscard]] Result<std::string> own_git_line(const std::string& repository,
                                               const std::vector<std::string>& arguments);

}  // namespace ez::jobs
