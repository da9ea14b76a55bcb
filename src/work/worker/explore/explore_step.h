// A goal's step `explore`: an agent without the repository tries the product, or the journeys that have
// failed are replayed after their fix. Threads: as run_attempt().
#pragma once

#include "worker/attempt/attempt.h"
#include "worker/explore/journeys.h"

namespace ez::agents {

[[nodiscard]] protocol::TaskResult run_explore_step(const AttemptRequest& attempt,
                                                    std::unique_ptr<Runner> agent);

[[nodiscard]] protocol::TaskResult result_without_agent(const Job& job, Result<Value> output);
// Runs the item's `journeys`, and takes again the pictures that they name.
[[nodiscard]] Result<Value> replay_fixed_journeys(const Job& job,
                                                  std::vector<protocol::ArtifactRef>& pictures);
// At the start page, before an agent is paid for it. PRODUCT_FAILED, ACCEPTANCE_UNTRIED.
[[nodiscard]] Result<JourneyRun> take_first_look(const Job& job);

// `job` has the repository, which the item of the agent's workplace lacks.
[[nodiscard]] std::unique_ptr<Runner> explorer_role(const Job& job, std::unique_ptr<Runner> agent);
[[nodiscard]] Value explorer_output_schema();
// Whether those are the person's words.
[[nodiscard]] bool is_quote_of(const protocol::GoalWork& asked, std::string_view quote,
                               bool with_requirements);

}  // namespace ez::agents
