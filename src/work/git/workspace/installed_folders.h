// Folders that package managers make. Where .gitignore does not name them, they are kept out all the same.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

namespace ez::agents {

[[nodiscard]] bool is_installed_folder(const std::filesystem::path& folder);
// A line of an exclude file that means this folder and no other.
[[nodiscard]] std::string exclude_line(std::string_view path);

}  // namespace ez::agents
