// The layout of a repository in a few lines, for an agent's prompt. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace ez::agents {

inline constexpr std::size_t kMaxLayoutBytes = 1'000;

// A line for each folder, the upper ones first, while there is room.
[[nodiscard]] std::string repository_layout(const std::vector<std::string_view>& paths);

}  // namespace ez::agents
