#include "cli/commands/doctor_agents.h"

#include "cli/agent_types_file.h"
#include "cli/text.h"
#include "runners/programs/acp_probe.h"

namespace ez::cli {

std::vector<storage::DataFinding> examine_acp_agents(const std::string& data,
                                                     const agents::Sandbox& sandbox) {
  std::vector<storage::DataFinding> findings;
  const auto types = load_usual_agent_types(data);
  if (!types.ok()) return {{storage::DataVerdict::kNotice, "agent", types.error().message(), ""}};
  for (const orchestration::AgentType& type : types->types) {
    if (type.runner != "cli" || !type.cli.acp) continue;
    const orchestration::AgentType* built_in = orchestration::builtin_agent_types().find(type.name);
    if (built_in != nullptr && built_in->cli.command == type.cli.command &&
        !agents::find_cli_program(type, sandbox).ok())
      continue;
    const auto agent = agents::probe_acp_agent(type, sandbox);
    if (agent.ok()) {
      findings.push_back({storage::DataVerdict::kGood, "agent",
                          type.name + ": " + printable(agent->name) + " speaks ACP and " +
                              (agent->resume_method.empty() ? "cannot resume" : "resumes") + " sessions",
                          ""});
    } else {
      findings.push_back({storage::DataVerdict::kNotice, "agent",
                          type.name + ": " + printable(agent.error().message()),
                          agent.error().code() == Code::AgentProgramMissing
                              ? std::string(agent.error().hint())
                              : "Check that `acp` of the type starts the program in its ACP mode."});
    }
  }
  return findings;
}

}  // namespace ez::cli
