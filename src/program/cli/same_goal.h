// The unfinished goal that `ez goal` means when it is typed again, or without a text.
#pragma once

#include <optional>

#include "cli/commands/run_file.h"

namespace ez::cli {

struct SameGoal {
  std::string run;
  bool is_live = false;
  MadeRun made;  // its workflow
};

// The caller's newest goal in the repository `top` with the description of `wanted`, or with any if that is
// null. Nothing when it is met or rejected, has nothing to keep, or its branch is gone.
[[nodiscard]] Result<std::optional<SameGoal>> find_same_goal(Session& session, const Arguments& given,
                                                             const std::string& top,
                                                             const orchestration::Workflow* wanted);
// Budget, deadline and --yes may differ.
[[nodiscard]] bool has_same_setup(const SameGoal& goal, const orchestration::Workflow& wanted);

}  // namespace ez::cli
