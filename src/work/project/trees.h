// The trees in which a project is detected. Folders of installed packages are not entered, and of the hidden
// ones only those that configure CI and checks.
//
// Bounds: 500 folders of each level, 5,000 entries of a subfolder on disk, 1 MiB of a file. Threads: any.
#pragma once

#include "base/result.h"
#include "languages/file_tree.h"

namespace ez::project {

using languages::FileTree;

inline constexpr std::size_t kMaxProjectFileBytes = 1 << 20;

struct TreeScope {
  int depth;           // of the folders whose files are listed
  bool follows_links;  // to files of the same tree
};
inline constexpr TreeScope kWithTests{4, true};  // for look_at_project()
inline constexpr TreeScope kNearTop{2, false};   // for guess_setup() and guess_product()

// `read`: in place of base/tree_file.h, for a folder in which a task may be running.
[[nodiscard]] FileTree folder_tree(const std::string& folder, TreeScope scope = kWithTests,
                                   FileTree::Reader read = {});

// Gives the paths in these folders. That of a folder ends with a slash; that of the top is empty.
using FolderLister = std::function<Result<std::vector<std::string>>(const std::vector<std::string>& folders)>;
[[nodiscard]] Result<std::vector<std::string>> list_levels(int depth, const FolderLister& list);

}  // namespace ez::project
