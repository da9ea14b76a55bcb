// A file that ez finds by itself in a tree that anybody may have written, such as a clone. Links are followed
// only to places inside of that tree, and not into .git, where credentials may be.
//
// For trees in which no task is running: a link that is made during a call is not noticed.
#pragma once

#include <cstdint>
#include <string>

#include "base/result.h"

namespace ez {

// Where `path` is when its links are followed. It is absolute or begins at `top`, and need not exist.
// INVALID_ARGUMENT: that is outside of the tree, or a link leads nowhere.
[[nodiscard]] Result<std::string> resolve_in_tree(const std::string& top, const std::string& path);

// The first `most` bytes; empty when it is no readable regular file of the tree.
[[nodiscard]] std::string read_in_tree(const std::string& top, const std::string& path, std::size_t most);

// The same refusal for a path that was found from a folder that a person named; both begin at the working
// directory. The tree is the repository that holds the folder, or else the folder itself.
[[nodiscard]] Status check_found_in(const std::string& folder, const std::string& path);

}  // namespace ez
