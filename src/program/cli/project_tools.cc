#include "cli/project_tools.h"

#include "sandbox/process.h"
#include "sandbox/tool_chains.h"

namespace ez::cli {

std::string tools_text(const project::Project& project, const std::string& top) {
  const agents::ToolChains tools;
  std::string out;
  for (const std::string& program : project.programs) {
    const std::string found = tools.describe(program, agents::folder_reader(top));
    out += (out.empty() ? "" : ", ") + (found.empty() ? program + " is not installed" : found);
  }
  return out;
}

std::vector<std::string> files_of_check(const std::string& command) {
  const std::string name = command.substr(0, command.find_first_of(" \t\n;"));
  const agents::ToolChains tools;
  if (name.empty()) return {};
  const auto usual = tools.view();
  if (usual->programs.contains(name) || !agents::find_program(name, usual->path).empty()) return {};
  agents::ToolView view;
  if (tools.add_program(name, view).empty()) return {};
  view.shown.push_back(tools.find(name));
  return view.shown;
}

}  // namespace ez::cli
