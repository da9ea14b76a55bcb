#include "git/workspace/installed_folders.h"

#include <algorithm>

#include "languages/ecosystem.h"
#include "languages/text.h"

namespace ez::agents {

bool is_installed_folder(const std::filesystem::path& folder) {
  static const auto names = languages::list_of_all(&languages::Ecosystem::installed);
  return std::ranges::any_of(names, [&](std::string_view name) {
    const std::size_t slash = name.find('/');
    return languages::fits_any({name.substr(0, slash)}, folder.filename().string()) &&
           (slash == std::string_view::npos || languages::is_present(folder / name.substr(slash + 1)));
  });
}

std::string exclude_line(std::string_view path) {
  std::string line = "/";
  for (const char c : path) {
    if (c == '\\' || c == '*' || c == '?' || c == '[' || c == ' ') line += '\\';
    line += c;
  }
  return line + "/\n";
}

}  // namespace ez::agents
