// Sentences that ez adds to a person's request. They say nothing of what the task is about.
#pragma once

#include <string_view>

namespace ez::orchestration {

inline constexpr std::string_view kAsksForSubject =
    "Begin your final summary with one short line that can be the subject of the commit.";
inline constexpr std::string_view kAsksToResolveIssue = "Resolve the issue above in this repository.";

}  // namespace ez::orchestration
