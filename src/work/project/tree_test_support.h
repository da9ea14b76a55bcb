// A tree in memory, for tests.
#pragma once

#include <map>
#include "project/trees.h"

namespace ez::project {

using ProjectFiles = std::map<std::string, std::string>;

inline FileTree tree_of(const ProjectFiles& files) {
  std::vector<std::string> paths;
  for (const auto& file : files) paths.push_back(file.first);
  return {paths, [files](const std::string& path) { return files.at(path); }};
}

}  // namespace ez::project
