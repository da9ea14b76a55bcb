#include "runners/runners.h"

#include "runners/builtin/llm_runner.h"
#include "runners/programs/cli_runner.h"
#include "runners/work/exec_runner.h"

namespace ez::agents {

Result<std::unique_ptr<Runner>> make_runner(const RunnerPorts& ports, const A2aAgents& remotes,
                                            const protocol::WorkItem& item) {
  if (remotes.contains(item.agent_type)) return a2a_runner(remotes.at(item.agent_type));
  if (item.agent_type == "exec") return std::unique_ptr<Runner>(std::make_unique<ExecRunner>());
  const orchestration::AgentType* type = ports.types.find(item.agent_type);
  if (type != nullptr && type->runner == "cli") return cli_runner(ports, *type);
  if (type != nullptr && type->runner == "llm") return llm_runner(ports, *type);
  return Error(Code::AgentTypeUnknown,
               "this worker knows no agent type " + item.agent_type + " that asks a model");
}

}  // namespace ez::agents
