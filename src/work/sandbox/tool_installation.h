// Which files around a program belong to its installation. A folder counts only when its contents prove that
// it is one, and then only its parts with programs and libraries. Thread-safe.
#pragma once

#include <filesystem>
#include <string_view>
#include <vector>

namespace ez::agents {

// Of a program whose path has no links, without the program itself. The paths exist.
[[nodiscard]] std::vector<std::filesystem::path> installation_of(const std::filesystem::path& program);
// Of a folder that has the mark of a known kind of installation. Empty: it has none.
[[nodiscard]] std::vector<std::filesystem::path> parts_of_installation(const std::filesystem::path& top);
// Whether `path` is `folder` or lies in it, by their text. Nothing lies in an empty one.
[[nodiscard]] bool lies_below(std::string_view path, std::string_view folder);

}  // namespace ez::agents
