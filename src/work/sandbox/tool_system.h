// The programs in the system's folders. Every sandbox has them, but one that is a link or a wrapper works
// only with the files behind it. Thread-safe.
#pragma once

#include <filesystem>

#include "sandbox/tool_chains.h"

namespace ez::agents {

// Adds what the programs of that folder need, until the view has 128 paths. Nobody has asked for these
// programs, so one is left out if it needs a file in a home folder or a checkout, or one that not every user
// may read. `only_links`: for a large folder, whose other files are not opened.
void show_files_behind_folder(const std::filesystem::path& folder, bool only_links, ToolView& view);

}  // namespace ez::agents
