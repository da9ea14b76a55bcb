// The workflow of `ez do`. Its tasks keep their agents' sessions, so that a follow-up can continue them.
#pragma once

#include <string_view>

namespace ez::orchestration {

inline constexpr std::string_view kJobWorkflow = "do";

}  // namespace ez::orchestration
