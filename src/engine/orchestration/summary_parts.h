// What stands before each addition to an author's summary.
#pragma once

#include <string_view>

namespace ez::orchestration {

inline constexpr std::string_view kAfterFeedback = "\n\nAfter feedback: ";  // of checks or reviewers
inline constexpr std::string_view kAfterMessage = "\n\nAfter your message: ";

}  // namespace ez::orchestration
