// The person's own git, with their settings, filters and credentials. It runs outside the sandbox.
#pragma once

#include <string>
#include <vector>

#include "base/result.h"

namespace ez::jobs {

struct OwnGitCall {
  std::vector<std::string> arguments;
  std::string index = "";  // in place of theirs
  std::string input = "";
  bool runs_hooks = false;
  std::vector<std::string> settings = {};  // NAME=value, over theirs
};

// What it prints. GIT_FAILED.
[[nodiscard]] Result<std::string> own_git(const std::string& repository, const OwnGitCall& call);
// The same with hooks, and without blanks around it.
[[nodiscard]] Result<std::string> own_git_line(const std::string& repository,
                                               const std::vector<std::string>& arguments);

}  // namespace ez::jobs
