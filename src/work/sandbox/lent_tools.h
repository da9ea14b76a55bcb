// What has to be covered in the files of the tools on PATH. An active virtual environment, for example,
// enters a sandbox with its programs, whether or not its packages are borrowed.
//
// Threads: any. An answer is kept as long as secrets_of_process() keeps its own.
#pragma once

#include "sandbox/admission.h"

namespace ez::agents {

// `shown`: an entry of ToolView::shown. The paths are those in the sandbox.
[[nodiscard]] Substitutes substitutes_in_tool(const std::filesystem::path& shown);

}  // namespace ez::agents
