#include "base/path_glob.h"

#include <fnmatch.h>

#include <algorithm>

#include "base/split.h"

namespace ez {

std::vector<std::string> path_parts(std::string_view path) { return split_ended(path, '/'); }

bool matches_parts(const std::vector<std::string>& pattern, const std::vector<std::string>& path) {
  // reach[j]: the pattern so far matches the first j components. Linear in both, whatever the number of `**`.
  std::vector<bool> reach(path.size() + 1, false);
  reach[0] = true;
  for (const std::string& part : pattern) {
    std::vector<bool> next(path.size() + 1, false);
    if (part == "**") {
      bool any = false;
      for (std::size_t j = 0; j <= path.size(); ++j) {
        any = any || reach[j];
        next[j] = any;
      }
    } else {
      for (std::size_t j = 0; j < path.size(); ++j) {
        next[j + 1] = reach[j] && ::fnmatch(part.c_str(), path[j].c_str(), 0) == 0;
      }
    }
    reach = std::move(next);
  }
  return reach[path.size()];
}

bool matches_glob(std::string_view pattern, std::string_view path) {
  return matches_parts(path_parts(pattern), path_parts(path));
}

}  // namespace ez
