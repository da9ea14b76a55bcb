// A goal's step `explore`: an agent without the repository tries the product, or the journeys that have
// failed are replayed after their fix. Threads: as run_attempt().
#pragma once

#include "worker/attempt/attempt.h"

namespace ez::agents {

[[nodiscard]] protocol::TaskResult run_explore_step(const AttemptRequest& attempt,
                                                    std::unique_ptr<Runner> agent);

// `job` has the repository, which the item of the agent's workplace lacks.
[[nodiscard]] std::unique_ptr<Runner> explorer_role(const Job& job, std::unique_ptr<Runner> agent);
[[nodiscard]] Value explorer_output_schema();

}  // namespace ez::agents
