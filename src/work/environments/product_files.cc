#include "environments/product_files.h"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "environments/guess.h"
#include "environments/product_guess.h"

namespace ez::environments {
namespace {

constexpr std::size_t kMaxProductEntries = 20'000;

}  // namespace

// Level by level, so that the limit cuts the deepest ones.
std::vector<std::string> product_files(const std::string& tree) {
  std::vector<std::string> files;
  std::vector<std::string> folders = {""};
  std::size_t seen = 0;
  for (int depth = 0; depth <= kProductDepth; ++depth) {
    for (const std::string& folder : std::exchange(folders, {})) {
      std::error_code failed;
      for (std::filesystem::directory_iterator entry(std::filesystem::path(tree) / folder, failed), end;
           !failed && entry != end && ++seen <= kMaxProductEntries; entry.increment(failed)) {
        const std::string name = entry->path().filename();
        std::error_code gone;
        const auto kind = entry->symlink_status(gone).type();
        if (kind == std::filesystem::file_type::regular) files.push_back(folder + name);
        if (kind == std::filesystem::file_type::directory && name[0] != '.' &&
            is_project_folder(folder + name + "/"))
          folders.push_back(folder + name + "/");
      }
    }
  }
  std::ranges::sort(files);
  return files;
}

}  // namespace ez::environments
