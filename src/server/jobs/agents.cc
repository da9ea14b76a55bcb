#include "jobs/agents.h"

#include <algorithm>

#include "config/agent_name.h"
#include "orchestration/agent_types/agent_types_cli.h"
#include "orchestration/agent_types/reviewers.h"
#include "orchestration/file/definition.h"
#include "planning/goal_estimate.h"

namespace ez::jobs {
namespace {

constexpr std::int64_t kLeastPlanInput = 20'000;  // tokens
constexpr std::int64_t kLeastPlanOutput = 4'000;

// A subscription costs nothing more, so it comes before a key.
constexpr std::string_view kUsualAgents[] = {"claude-code-subscription",
                                             "codex-subscription",
                                             "gemini-cli-subscription",
                                             "claude-code",
                                             "codex",
                                             "gemini-cli",
                                             "claude",
                                             "gpt",
                                             "gemini",
                                             "deepseek",
                                             "mistral"};

std::string cents_text(std::int64_t microusd) {
  const std::int64_t cents = (microusd + 9'999) / 10'000;
  return "$" + std::to_string(cents / 100) + "." + std::to_string(100 + cents % 100).substr(1);
}

}  // namespace

std::vector<std::string> preferred_agents(const orchestration::AgentTypes& types) {
  std::vector<std::string> order;
  const orchestration::AgentTypes built_in = orchestration::builtin_agent_types();
  for (const orchestration::AgentType& type : types.types) {
    if (built_in.find(type.name) == nullptr) order.push_back(type.name);
  }
  for (const std::string_view name : kUsualAgents) {
    const orchestration::AgentType* type = types.find(name);
    if (type != nullptr && !orchestration::exposes_sign_in(*type)) order.emplace_back(name);
  }
  return order;
}

Result<std::string> choose_agent(const Request& request, const orchestration::AgentTypes& types,
                                 const std::set<std::string>& served,
                                 const std::function<bool(const std::string&)>& has_key) {
  const auto can_work = [&](const std::string& agent) {
    const std::string name = agent.substr(0, agent.find('/'));
    const orchestration::AgentType* type = types.find(name);
    if (name == "exec" || !served.contains(name)) return false;
    return type == nullptr || type->runner != "llm" || !config::agent_name(agent).model.empty() ||
           std::ranges::any_of(type->models, has_key);
  };
  // A worker serves a built-in program as soon as it is installed, also without a key for it.
  const orchestration::AgentTypes built_in = orchestration::builtin_agent_types();
  const auto is_no_default = [&](const std::string& name) {
    const orchestration::AgentType* type = types.find(name);
    return type != nullptr && built_in.find(name) != nullptr &&
           (type->cli.sign_in.empty() ? std::ranges::none_of(type->models, has_key)
                                      : orchestration::exposes_sign_in(*type));
  };
  std::vector<std::string> order = preferred_agents(types);
  order.insert(order.end(), served.begin(), served.end());
  std::erase_if(order, is_no_default);
  if (std::holds_alternative<Review>(request.work)) {
    std::erase_if(order, [&](const std::string& name) {
      const orchestration::AgentType* type = types.find(name);
      return type == nullptr || !orchestration::can_review(*type);
    });
    if (!request.reviewer.empty()) order = {request.reviewer};
  }
  std::vector<std::string> named;
  if (const auto* goal = std::get_if<Goal>(&request.work)) named = goal->agents;
  order.insert(order.begin(), named.begin(), named.end());
  const auto first = std::ranges::find_if(order, can_work);
  if (!request.reviewer.empty()) named.push_back(request.reviewer);
  named.push_back(request.agent.empty() && first != order.end() ? *first : request.agent);
  for (const std::string& agent : named) {
    if (agent == orchestration::kAutoType || can_work(agent)) continue;
    return Error(Code::AgentTypeUnknown,
                 agent.empty() ? "no worker has an agent that could do the work"
                               : "no worker can run the agent " + agent,
                 "`ez agents` lists the workers. An agent needs a sign-in or a provider's key when the "
                 "server starts (`ez down`, `ez up`). Nothing was spent.");
  }
  return named.back();
}

Status check_budget(const Request& request, const orchestration::AgentTypes& types,
                    const models::PriceTable& prices) {
  if (!std::holds_alternative<Goal>(request.work)) return {};
  const std::optional<models::Price> price = planning::price_of_agent(request.agent, types, prices);
  const std::int64_t least =
      price ? models::cost_upper_microusd(*price, kLeastPlanInput, kLeastPlanOutput) : 0;
  if (request.budget_microusd >= least) return {};
  return Error(Code::BudgetExceeded,
               "the budget is too small: a plan by " + request.agent + " alone takes " + cents_text(least) +
                   " or more",
               "Give a larger budget, or name a cheaper agent. Nothing was spent.");
}

}  // namespace ez::jobs
