// The unfinished goal that `ez goal` means when it is typed again, or without a text.
#pragma once

#include <optional>

#include "cli/commands/run_file.h"

namespace ez::cli {

struct SameGoal {
  std::string run;
  bool is_live = false;
  std::shared_ptr<const orchestration::Workflow> workflow;
};

// The caller's newest goal in the repository `top` with that `prompt`, or with any if it is
// empty. Nothing when it is met or rejected, has nothing to keep, or its branch is gone.
[[nodiscard]] Result<std::optional<SameGoal>> find_same_goal(Session& session, const Arguments& given,
                                                             const std::string& top,
                                                             const std::string& prompt);
// Budget, deadline and --yes may differ.
[[nodiscard]] bool has_same_setup(const SameGoal& goal, std::string_view source);

}  // namespace ez::cli
