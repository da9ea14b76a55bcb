// Labels of the runs of a job.
#pragma once

#include <string_view>

namespace ez::orchestration {

// The branch that the person was on when the job began. It is no part of their request.
inline constexpr std::string_view kBranchLabel = "ez/branch";
// The review whose finding the run fixes.
inline constexpr std::string_view kFixesLabel = "ez/fixes";

}  // namespace ez::orchestration
