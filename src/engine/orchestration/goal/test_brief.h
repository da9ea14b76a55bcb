// What test writers are told, and what tasks are told of their tests. Pure.
#pragma once

#include "orchestration/goal/goal.h"

namespace ez::orchestration::goals {

inline constexpr std::string_view kTestCommandsFile = "tests.json";  // in /ez/out

[[nodiscard]] std::string test_writer_brief(const Goal& goal, Index writer, const std::string& description);
// Empty for a task without test files.
[[nodiscard]] std::string own_tests_brief(const Goal& goal, const Step& task);

}  // namespace ez::orchestration::goals
