// The task of `ez do` that runs the check on the untouched tree, as its worker recognises it.
#pragma once

#include <string_view>

namespace ez::orchestration {

inline constexpr std::string_view kBaselineTask = "baseline";
// The whole `run` of that task: the worker then runs the variable CHECK. In a workflow of an older version, a
// script that does so follows this line.
inline constexpr std::string_view kBaselineMark = "# ez reads the test results of $CHECK.";

// Begins the error of an agent beside which the baseline has proved broken.
inline constexpr std::string_view kStoppedByBaseline =
    "the agent was stopped, because the check cannot run on the untouched tree. ";

}  // namespace ez::orchestration
