// Files that configure one maker's tool, which ez does not pass on to other agents but names to the person.
#pragma once

#include "workplace/workplace.h"

namespace ez::agents {

// For git, from the top of the tree.
[[nodiscard]] std::vector<std::string> tool_settings_globs();
[[nodiscard]] bool is_tool_setting(const std::string& path);
// Whether an agent that `reads` these is the tool that the file was written for.
[[nodiscard]] bool is_own_tool_file(const std::vector<std::string>& reads, const std::string& path);
// Of those paths, notes the ones that hold something which the agent lacks.
void note_tool_settings(Workplace& place, const std::vector<std::string>& paths);

}  // namespace ez::agents
