// One scenario, tried by a fresh agent on a product of its own. The agent only reads the work; what it does
// in the browser and the terminal is written down by its MCP server (workplace/product/acceptance).
#pragma once

#include <string>

#include "checks/acceptance/replay.h"
#include "checks/plan/colleagues.h"

namespace ez::agents::checks {

struct TrialRequest {
  const AskColleague& ask;
  std::string agent;  // a type; empty: the worker chooses
  std::string scenario;
  std::string commit;
  std::string earlier;  // why the last try at it did not serve; empty: there was none
};

struct Trial {
  ScenarioVerdict verdict = ScenarioVerdict::kUntried;  // as the agent says; only a replay proves it
  std::string reason;
  std::string script;  // of a scenario that fails, up to the step that failed; empty: it took no step
  std::string agent_type;
  bool unproven = false;  // it gave no verdict, or says that the scenario holds and has asserted nothing
};

// What the agent costs and leaves is added to `shares`, below `prefix`. TASK_CANCELLED, PRODUCT_FAILED, and
// what keeps any agent from working, such as BUDGET_EXCEEDED.
[[nodiscard]] Result<Trial> try_scenario(const Job& job, const TrialRequest& request,
                                         protocol::TaskResult& shares, const std::string& prefix);

}  // namespace ez::agents::checks
