#include "runners/programs/separate_commands.h"

#include <algorithm>

#include "base/formatted.h"
#include "base/random.h"
#include "runners/programs/agent_sign_in.h"
#include "runners/programs/cli_program.h"
#include "runners/programs/gateway_door.h"
#include "sandbox/leftovers.h"
#include "sandbox/sandbox_image.h"
#include "sandbox/tool_chains.h"

namespace ez::agents {
namespace {

// Commands can write to an image, and so to the libraries of a program that runs in it.
Status leave_image(const Workplace& place, const orchestration::AgentType& type, SandboxSpec& commands,
                   SandboxSpec& program) {
  const Sandbox& sandbox = place.job().host.sandbox;
  program.image = {};
  program.tools = sandbox.tools().view();
  EZ_ASSIGN(const CliProgram own, locate_cli_program(type, sandbox, program));
  program.argv[0] = own.path;
  program.tools = own.tools;
  const std::string path = search_path_of(program) + ":" + own.tools->path;
  for (SandboxSpec* spec : {&commands, &program}) spec->environment.emplace_back("PATH", path);
  return {};
}

}  // namespace

std::string program_folder(const Workplace& place) { return place.workspace().root() + "/program"; }

Result<std::unique_ptr<SecondSandbox>> separate_commands(const Workplace& place,
                                                         const orchestration::AgentType& type,
                                                         SandboxSpec commands, SandboxSpec& program) {
  if (!program.image.folder.empty()) EZ_TRY(leave_image(place, type, commands, program));
  if (place.plan() != nullptr) {
    for (const auto& variable : place.plan()->wish.env) {
      if (variable.first != "PATH") std::erase(program.environment, variable);
    }
  }
  program.environment.emplace_back("NODE_OPTIONS", "--no-global-search-paths");  // commands write to ~
  program.limits.network = false;
  const std::string mark =
      formatted("{}{:016x}", sign_in_vendor_of(type)->idle_option, system_random().next());
  program.argv.insert(program.argv.begin() + 1, mark);

  const std::string proxy = formatted("http://127.0.0.1:{}", kProxyDoorPort);
  std::erase_if(commands.environment, [&](const auto& variable) { return variable.second == proxy; });
  commands.argv = second_sandbox_command(commands, program);
  watch_leftovers(commands);
  return SecondSandbox::start(place.job().host.sandbox, std::move(commands), program, program_folder(place),
                              mark);
}

}  // namespace ez::agents
