// The workflow of `ez do`. Its tasks keep their agents' sessions, so that a follow-up can continue them.
#pragma once

#include <string_view>

namespace ez::orchestration {

inline constexpr std::string_view kJobWorkflow = "do";
inline constexpr std::string_view kMergeCheckWorkflow = "do-check";
// The branch that the person was on when the job began. It is no part of their request.
inline constexpr std::string_view kBranchLabel = "ez/branch";

}  // namespace ez::orchestration
