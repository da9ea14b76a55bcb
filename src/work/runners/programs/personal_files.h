// Copies a person's instructions, skills and subagents into an agent's home, with the Markdown files that the
// instructions import. They are copies, so a task cannot change what the person's own agent reads.
//
// Bounds: 4,000 entries, 32 MiB, 4 MiB a file. Hidden entries and node_modules are skipped.
#pragma once

#include <string>
#include <vector>

#include "personal/setup.h"

namespace ez::agents {

// Returns what was left out, each with the reason.
[[nodiscard]] std::vector<std::string> copy_personal_files(const personal::Setup& setup,
                                                           const std::string& home);

}  // namespace ez::agents
