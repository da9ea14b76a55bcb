#include "cli/history/lineup.h"

#include <algorithm>
#include <set>

#include "cli/agent_types_file.h"
#include "cli/comparison.h"
#include "cli/do_agent.h"
#include "cli/local_models.h"
#include "cli/session.h"
#include "cli/text.h"
#include "jobs/agents.h"
#include "planning/estimate.h"
#include "planning/goal_estimate.h"

namespace ez::cli::history {
namespace {

constexpr std::int64_t kUnpricedTaskMicrousd = 2'000'000;

// A built-in program takes part once, though it may work with both a sign-in and a key.
Result<std::vector<std::string>> agents_at_hand(const orchestration::AgentTypes& types,
                                                const std::string& data, Api* server) {
  EZ_ASSIGN(const FoundAgent first, find_agent("", data, server));
  std::set<std::string> served, programs;
  if (server != nullptr) {
    EZ_ASSIGN(const Value::List workers, list_all(*server, "/v1/agents", 20'000));
    for (const Value& worker : workers) served.emplace(worker.string_or("type", ""));
  }
  const orchestration::AgentTypes built_in = orchestration::builtin_agent_types();
  std::vector<std::string> names;
  for (const std::string& name : jobs::preferred_agents(types)) {
    const orchestration::AgentType& type = *types.find(name);
    if (server != nullptr && !served.contains(name)) continue;
    const bool is_usual_program = type.runner == "cli" && built_in.find(name) != nullptr;
    const bool works = name == first.type || (server != nullptr && !is_usual_program) ||
                       find_agent(name, data, nullptr).ok();
    if (!works || (is_usual_program && !programs.insert(type.cli.command[0]).second)) continue;
    if (names.size() < kMaxComparedAgents) names.push_back(name);
  }
  return names;
}

}  // namespace

std::int64_t Entrant::ample_microusd() const {
  return usual_microusd.value_or(0) > 0 ? planning::cost_range(usual_microusd.value_or(0)).second
                                        : kUnpricedTaskMicrousd;
}

Result<std::vector<Entrant>> find_entrants(std::vector<std::string> named, const std::string& data,
                                           Api* server) {
  EZ_ASSIGN(const orchestration::AgentTypes types, load_usual_agent_types(data));
  for (const std::string& agent : named) EZ_TRY(find_agent(agent, data, server));
  if (named.empty()) {
    EZ_ASSIGN(named, agents_at_hand(types, data, server));
  }
  const auto local = load_local_models(data);
  const auto prices = local.ok() ? local->prices_now() : nullptr;
  std::vector<Entrant> entrants;
  for (const std::string& agent : named) {
    planning::TaskEstimate usual;
    usual.agent = agent.substr(0, agent.find('/'));
    usual.size = "medium";
    const orchestration::AgentType* type = types.find(usual.agent);
    entrants.push_back({agent, std::nullopt, type != nullptr && !type->cli.sign_in.empty()});
    if (const auto price = prices ? planning::price_of_agent(agent, types, *prices) : std::nullopt) {
      planning::price_task(usual, price);
      entrants.back().usual_microusd = usual.cost_microusd;
    }
  }
  return entrants;
}

Quote quote_for(const std::vector<Entrant>& entrants, std::int64_t tasks, std::int64_t budget_microusd) {
  constexpr std::int64_t kDollar = 1'000'000;
  std::int64_t likely = 0, ample = 0;
  Value::List unpriced;
  std::vector<std::vector<std::string>> rows{{"AGENT", "RUNS", "ESTIMATED PRICE"}};
  for (const Entrant& entrant : entrants) {
    const std::int64_t cost = entrant.usual_microusd.value_or(0) * tasks;
    likely += cost;
    ample += entrant.ample_microusd() * tasks;
    const auto [low, high] = planning::cost_range(cost);
    std::string price = money_text(cost) + " (" + money_text(low) + " to " + money_text(high) + ")";
    if (!entrant.usual_microusd) {
      unpriced.emplace_back(entrant.agent);
      price = entrant.subscription ? "your subscription" : "not known";
    }
    rows.push_back({entrant.agent, std::to_string(tasks), price});
  }
  const std::int64_t budget =
      budget_microusd > 0 ? budget_microusd : (ample + kDollar - 1) / kDollar * kDollar;
  return {budget,
          table_text(rows) + "All runs together spend at most " + money_text(budget) + " (--budget)" +
              (budget < likely ? ", which is probably too little for all tasks.\n" : ".\n"),
          Value::Map{
              {"estimate_microusd", likely}, {"budget_microusd", budget}, {"unpriced", std::move(unpriced)}}};
}

}  // namespace ez::cli::history
