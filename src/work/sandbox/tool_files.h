// The files that one program needs to run in a sandbox: its installation, the links that lead to it, and the
// programs that it hands its work to, with theirs. Thread-safe.
#pragma once

#include <filesystem>
#include <string>

#include "sandbox/tool_chains.h"

namespace ez::agents {

// Adds to the view, so that `program` can be started by the path that it has without links, and by
// started_path_of(). It follows at most 64 programs.
void show_tool_files(const std::filesystem::path& program, ToolView& view);
// Its path without links, unless it is a script that asks by which name it was started.
[[nodiscard]] std::filesystem::path started_path_of(const std::filesystem::path& program);
// Shell commands that have to run before it, whose files are added to the view; mostly there are none.
[[nodiscard]] std::string prelude_of_tool(const std::filesystem::path& program, ToolView& view);
// Whether that path is in the system's folders, or in those of the view.
[[nodiscard]] bool view_holds(const ToolView& view, const std::filesystem::path& path);
[[nodiscard]] std::string quoted_for_launcher(const std::string& word);

}  // namespace ez::agents
