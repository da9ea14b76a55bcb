// The lock files that a git leaves behind when it is killed, or its machine loses power. Git never removes
// them, and nothing in them names the owner, so their age decides.
#pragma once

#include <string>
#include <string_view>

#include "git/workspace/git.h"

namespace ez::agents {

// The lock file that git's error output complains of; empty: none.
[[nodiscard]] std::string lock_in_the_way(std::string_view said);

// True when that lock is gone now. Only locks of references are removed, never that of a person's index.
// Waits up to 15 s for one that is young.
[[nodiscard]] bool clear_orphaned_lock(const Git& git, const std::string& path);

}  // namespace ez::agents
