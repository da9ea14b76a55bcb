// What kind of project a tree holds: its language, how its tests are run, and what they need. Runs nothing.
#pragma once

#include "languages/projects.h"
#include "project/trees.h"

namespace ez::project {

using languages::Project;

// The most projects in subfolders whose tests are found without a CI.
inline constexpr std::size_t kMaxPartFolders = 24;

[[nodiscard]] Project look_at_project(const FileTree& tree);
[[nodiscard]] Project look_at_project(const std::string& folder);
// Other ways to run its tests, for when the usual check cannot pass here: without make, linters, uv or
// Poetry.
[[nodiscard]] std::vector<Project> plainer_checks(const FileTree& tree);

}  // namespace ez::project
