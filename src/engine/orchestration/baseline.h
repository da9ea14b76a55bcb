// The task of `ez do` that runs the check on the untouched tree, as its worker recognises it.
#pragma once

#include <cstdint>
#include <string_view>

namespace ez::orchestration {

inline constexpr std::string_view kBaselineTask = "baseline";
// The whole `run` of that task: the worker then runs the variable CHECK. In a workflow of an older version, a
// script that does so follows this line.
inline constexpr std::string_view kBaselineMark = "# ez reads the test results of $CHECK.";

// The start_to_close of a job that has a baseline. Within it, workers limit the agent and each run of a
// check.
inline constexpr std::int64_t kJobAttemptMs = 43'200'000;
inline constexpr std::int64_t kJobAgentMs = 3'600'000;
inline constexpr std::int64_t kJobCheckMs = 3'600'000;  // unless `limits.check_timeout` is given

}  // namespace ez::orchestration
