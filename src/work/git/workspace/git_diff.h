// What differs between two trees, file by file.
//
// Threads: a plain function over an immutable Git.
#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "git/workspace/git.h"

namespace ez::agents {

struct Change {
  std::string path;
  std::string old_mode;  // empty: it was not there
  std::string new_mode;  // empty: it is gone
  std::string old_blob;
  std::string new_blob;
};

// For `git -c`, with commands that mostly write trees. Trees compress poorly, and git
// compresses them later, when it packs them.
inline constexpr const char* kPlainTrees = "core.looseCompression=0";

inline constexpr std::string_view kRegularMode = "100644";
inline constexpr std::string_view kProgramMode = "100755";
inline constexpr std::string_view kLinkMode = "120000";
inline constexpr std::string_view kModuleMode = "160000";  // a submodule's commit
inline constexpr std::string_view kFolderMode = "040000";

[[nodiscard]] inline bool is_file_mode(std::string_view mode) {
  return mode == kRegularMode || mode == kProgramMode;
}

// Both are trees or commits. Renamed files are a deletion and an addition. `with_folders`: the folders in
// which something differs are named too. GIT_FAILED.
[[nodiscard]] Result<std::vector<Change>> diff_trees(const Git& git, const std::string& before,
                                                     const std::string& after, bool with_folders = false);

// The parts of a text that each end with a zero byte; the last one may lack it.
[[nodiscard]] std::vector<std::string> split_zero(std::string_view text);

}  // namespace ez::agents
