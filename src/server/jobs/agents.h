// Which agent does a job, and whether its budget is enough for that one. Pure.
#pragma once

#include <functional>
#include <set>

#include "jobs/job.h"
#include "models/prices.h"
#include "orchestration/agent_types/agent_types.h"

namespace ez::jobs {

inline constexpr std::int64_t kWorkersComeWithinMs = 5'000;  // of a server's start

// The order in which an agent type is picked when nobody names one: the person's own, then the built-in ones.
[[nodiscard]] std::vector<std::string> preferred_agents(const orchestration::AgentTypes& types);

// The request's agent, or the first that can work on a server whose workers have the `served` types.
// `has_key` is asked with the name of a model. AGENT_TYPE_UNKNOWN.
[[nodiscard]] Result<std::string> choose_agent(const Request& request, const orchestration::AgentTypes& types,
                                               const std::set<std::string>& served,
                                               const std::function<bool(const std::string&)>& has_key);

// BUDGET_EXCEEDED when a goal's budget would not pay for a short look at the repository and a plan.
[[nodiscard]] Status check_budget(const Request& request, const orchestration::AgentTypes& types,
                                  const models::PriceTable& prices);

}  // namespace ez::jobs
