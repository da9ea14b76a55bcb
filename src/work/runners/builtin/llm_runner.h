// The runner of the built-in coding agent. A model works on the task with the tools of
// file_tools.h and command_tool.h, in the place that workplace.h describes, until it calls `finish`; then
// `verify` runs, and what it finds is given back to the model, limits.checks times.
//
// The loop itself (loop.h) runs in the worker; commands run in the sandbox; models are asked through the
// gateway that the work item names, with a key that ends with the lease. What the calls cost is the gateway's
// to report: the result claims nothing.
//
// Kept: the model's words and its commands' output in the task's log, and everything as the artifact
// transcript.jsonl, also when the attempt fails.
#pragma once

#include "runners/work/runner.h"

namespace ez::agents {

inline constexpr int kBrokenStreams = 2;  // in a row that are asked again

// `type` is one of the ports' types.
[[nodiscard]] std::unique_ptr<Runner> llm_runner(const RunnerPorts& ports,
                                                 const orchestration::AgentType& type);

}  // namespace ez::agents
