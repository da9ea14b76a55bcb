// The check of a goal's skeleton (docs/workflows/products.md). Its commands are those of the checked tree.
//
// Threads: of the Workplace.
#pragma once

#include "checks/run/run_check.h"

namespace ez::agents::checks {

[[nodiscard]] bool is_skeleton_check(std::string_view script);
// The part of any script that a shell can run.
[[nodiscard]] std::string_view without_skeleton_check(std::string_view script);
// In a clean checkout. The result is that of the first step that fails, or else that of the tests.
[[nodiscard]] CheckRun run_skeleton_check(Workplace& place, const CheckCommand& command);

}  // namespace ez::agents::checks
