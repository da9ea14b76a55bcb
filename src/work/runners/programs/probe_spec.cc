#include "runners/programs/probe_spec.h"

#include "runners/programs/cli_program.h"
#include "sandbox/files.h"
#include "sandbox/tool_chains.h"

namespace ez::agents {

Result<SandboxSpec> probe_spec(const orchestration::AgentType& type, const Sandbox& sandbox,
                               const std::string& folder) {
  if (folder.empty()) return Error(Code::IoFailed, "no temporary folder could be made");
  SandboxSpec spec;
  spec.tools = sandbox.tools().view();
  EZ_ASSIGN(const CliProgram program, locate_cli_program(type, sandbox, spec));
  spec.environment = spec.tools->variables;
  spec.environment.emplace_back("PATH", cli_search_path(sandbox.read_only(), spec.tools->path));
  spec.environment.emplace_back("HOME", "/home/ez");
  spec.tools = program.tools;
  spec.argv = {program.path};
  for (const char* path : {"/home/ez", "/tmp", "/workspace"}) {
    EZ_TRY(make_folders(folder + path));
    spec.mounts.push_back({folder + path, path, true});
  }
  spec.directory = "/workspace";
  spec.measured = {folder};
  spec.grace = {};
  return spec;
}

}  // namespace ez::agents
