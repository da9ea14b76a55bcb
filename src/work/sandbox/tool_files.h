// The files that one program needs to run in a sandbox: its installation, its interpreter, and no more.
// A folder is shown only when its contents prove that it is an installation. Thread-safe.
#pragma once

#include <filesystem>
#include <string>

#include "sandbox/tool_chains.h"

namespace ez::agents {

// Adds to `shown` and `links` of the view, so that `program` can be started by the path that it has without
// links.
void show_tool_files(const std::filesystem::path& program, ToolView& view);
// Shell commands that have to run before it, whose files are added to the view; mostly there are none.
[[nodiscard]] std::string prelude_of_tool(const std::filesystem::path& program, ToolView& view);
// Whether that path is in the system's folders, or in those of the view.
[[nodiscard]] bool view_holds(const ToolView& view, const std::filesystem::path& path);
// The name of the interpreter in the first line of a script: "sh", "node". Empty: it is no script.
[[nodiscard]] std::string interpreter_of_script(const std::filesystem::path& program);
[[nodiscard]] std::string quoted_for_launcher(const std::string& word);

}  // namespace ez::agents
