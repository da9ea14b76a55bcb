// The files that a task's text names. Pure.
#pragma once

#include <string_view>
#include <vector>

namespace ez::agents {

// Those of `paths` that a word names, and then those of the small folders that a word names. A word is a
// whole path, or the end of exactly one. Only `tests/`, not `tests`, names a folder at the top. A file may
// come twice.
[[nodiscard]] std::vector<std::string_view> files_named_in(std::string_view text,
                                                           const std::vector<std::string_view>& paths);

}  // namespace ez::agents
