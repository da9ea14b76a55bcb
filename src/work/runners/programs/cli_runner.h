// The runner of a command-line coding agent (`runner: cli` in agents.yaml) in the
// sandbox.
//
// It is started in the place that workplace.h describes, without input and terminal, with what its type says:
// words, variables and files with placeholders (orchestration/agent_types/agent_types_cli.h). Its models it
// reaches through a door (gateway_door.h) at the server's gateway, with a key that ends with the lease;
// everything else of the network is as the task's sandbox has it: none. The key is taken out of whatever it
// prints.
//
// An agent that speaks the Agent Client Protocol gets its task on its input instead (acp_client.h).
//
// Its end: it exits, or it has said that it is done (cli_events.h) and lives on for more than `linger`: then
// its processes are stopped and the attempt counts as finished. Nothing printed for `silence`: AGENT_SILENT.
// What it says of its success decides nothing: a task that changes a repository needs a `verify`
// (VERIFY_MISSING), which runs afterwards as for any task, and whose findings it is started with again,
// limits.checks times.
//
// What it says that it used is compared with what the gateway counted; both, and whether they differ, stand
// in the log and at the end of transcript.jsonl. The gateway's figures are the cost; the agent's claim counts
// only where the gateway counted nothing.
#pragma once

#include "runners/programs/cli_program.h"
#include "runners/work/runner.h"

namespace ez::agents {

// `type` is one of the ports' types.
[[nodiscard]] std::unique_ptr<Runner> cli_runner(const RunnerPorts& ports,
                                                 const orchestration::AgentType& type);

// Whether its models are called through the gateway, which needs a key for them.
[[nodiscard]] bool asks_gateway(const orchestration::CliAgent& cli);

}  // namespace ez::agents
