// Labels of the runs of a job.
#pragma once

#include <string_view>

namespace ez::orchestration {

// The branch that the person was on when the job began. It is no part of their request.
inline constexpr std::string_view kBranchLabel = "ez/branch";
// The review whose finding the run fixes.
inline constexpr std::string_view kFixesLabel = "ez/fixes";
// Its client might apply it without a check, so it shares none with other jobs (ADR 332).
inline constexpr std::string_view kOwnCheckLabel = "ez/own-check";

}  // namespace ez::orchestration
