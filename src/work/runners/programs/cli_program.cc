#include "runners/programs/cli_program.h"

#include <algorithm>

#include "sandbox/sandbox_image.h"
#include "sandbox/tool_files.h"
#include "sandbox/tool_versions.h"

namespace ez::agents {
namespace {

// Whether a path without links lies in what sandboxes see; a folder that is shown may be a link itself.
bool is_visible(const std::string& path, const std::vector<std::string>& shown) {
  return view_holds(ToolView(), path) || std::ranges::any_of(shown, [&](const std::string& folder) {
           const std::string real = real_path_of(folder);
           return !real.empty() && is_in_folder(path, real);
         });
}

}  // namespace

std::string cli_search_path(const std::vector<std::string>& shown, const std::string& rest) {
  std::string path;
  for (const std::string& folder : shown)
    path += folder + ":" + folder + "/bin:" + folder + "/node_modules/.bin:";
  return path + rest;
}

Result<CliProgram> locate_cli_program(const orchestration::AgentType& type, const Sandbox& sandbox,
                                      const SandboxSpec& spec) {
  const std::string& name = type.cli.command[0];
  const std::vector<std::string>& shown = sandbox.read_only();
  const auto missing = [&](const std::string& why) {
    return Error(Code::AgentProgramMissing,
                 "the program " + name + " of agent type " + type.name + " " + why);
  };
  const bool is_name = name.find('/') == std::string::npos;
  const bool has_image = !spec.image.folder.empty();
  std::string found = is_name ? find_program(name, cli_search_path(shown, shown_search_path(shown))) : name;
  const auto holds_it = [&](const std::string& folder) { return is_in_folder(found, folder); };
  if (has_image && std::ranges::none_of(shown, holds_it)) {
    found = find_program_in(spec.image, name, search_path_of(spec));
    if (!found.empty()) return CliProgram{found, spec.tools};
  }
  // An image hides the machine's /usr.
  if (found.empty() && !(has_image && view_holds(ToolView(), real_path_of(sandbox.tools().find(name))))) {
    ToolView tools = spec.tools ? *spec.tools : ToolView();
    std::string path = sandbox.tools().add_program(name, tools);
    if (!path.empty()) return CliProgram{std::move(path), std::make_shared<const ToolView>(std::move(tools))};
  }
  if (found.empty() && has_image)
    return missing("is neither in the task's image nor in a folder that tasks see (--show)");
  if (found.empty()) found = find_program(name, kSystemPath);
  if (found.empty())
    return missing("is in none of " + cli_search_path(shown, std::string(kSystemPath)) +
                   ", and not on the worker's PATH");
  if (found[0] != '/') return missing("has to be a name or an absolute path");
  if (!is_program_file(found)) return missing("is not there");
  const std::string real = real_path_of(found);
  if (!is_visible(real, shown)) return missing("lies in " + real + ", which tasks do not see (--show)");
  return CliProgram{found, spec.tools};
}

Result<std::string> find_cli_program(const orchestration::AgentType& type, const Sandbox& sandbox) {
  EZ_ASSIGN(CliProgram program, locate_cli_program(type, sandbox, SandboxSpec()));
  return std::move(program.path);
}

}  // namespace ez::agents
