// Where `ez goal` works, and the specifications that it reads there.
#pragma once

#include <string>

#include "planning/specs/specs.h"

namespace ez::cli {

struct GoalPlace {
  std::string top;      // of the repository
  bool is_new = false;  // it has no commit yet, and no files but the specification
  planning::SpecFiles files;
};

// `named`: a file or a folder of specifications; empty: none. .ez/requirements.md is read where there is one.
// Errors: REPOSITORY_INVALID, IO_FAILED, PAYLOAD_TOO_LARGE, INVALID_ARGUMENT.
[[nodiscard]] Result<GoalPlace> look_at_goal_place(const std::string& named);

}  // namespace ez::cli
