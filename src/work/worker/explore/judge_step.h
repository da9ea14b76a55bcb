// A goal's step `explore` with `judge`: an agent with the source gives each requirement an example. Examples
// that exist already run first, and no agent is asked while they pass. Threads: as run_attempt().
#pragma once

#include "worker/attempt/attempt.h"
#include "worker/explore/examples.h"

namespace ez::agents {

[[nodiscard]] protocol::TaskResult run_judge_step(const AttemptRequest& attempt,
                                                  std::unique_ptr<Runner> agent);

// `not_seen`: why the pages cannot be looked at; empty: they can.
[[nodiscard]] std::unique_ptr<Runner> judge_role(const Job& job, std::vector<JudgedFile> files,
                                                 std::string not_seen, std::unique_ptr<Runner> agent);
[[nodiscard]] Value judge_output_schema();

}  // namespace ez::agents
