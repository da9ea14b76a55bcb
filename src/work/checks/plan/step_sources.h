// What a step is made of: follows its command through package scripts, recipes and shell scripts. Pure.
#pragma once

#include <set>

#include "checks/plan/step.h"
#include "languages/file_tree.h"

namespace ez::agents::checks {

struct StepSources {
  std::set<std::string> files;  // that it runs, or names as its settings
  std::size_t commands = 0;     // with several, the failure of one may hide the others
  std::set<std::string> words;  // of all its commands
};

[[nodiscard]] StepSources sources_of_step(const ProjectStep& step, const languages::FileTree& tree);
// Whether tools find a file of that name by themselves, and read settings from it.
[[nodiscard]] bool is_tool_setting(std::string_view path);
// Whether that diff adds more comments that turn a linter or a type checker off than it removes.
// Then the lines that it adds with one; otherwise none.
[[nodiscard]] std::vector<int> silencing_lines(std::string_view patch);

}  // namespace ez::agents::checks
