// Patterns of paths: those of the shell within one part, and `**` for any number of parts. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace ez {

[[nodiscard]] bool matches_glob(std::string_view pattern, std::string_view path);

// The same in two steps, for many patterns and many paths.
[[nodiscard]] std::vector<std::string> path_parts(std::string_view path);
[[nodiscard]] bool matches_parts(const std::vector<std::string>& pattern,
                                 const std::vector<std::string>& path);

}  // namespace ez
