#include "planning/goal_estimate.h"

#include <algorithm>
#include <set>

#include "orchestration/dag.h"

namespace ez::planning {
namespace {

namespace goals = orchestration::goals;

TaskEstimate estimate_step(const goals::Step& step, const std::optional<models::Price>& price,
                           bool reviewed) {
  TaskEstimate usual;
  usual.task = step.id;
  usual.agent = step.agent.empty() ? "exec" : step.agent.substr(0, step.agent.find('/'));
  if (!step.agent.empty())
    usual.size = step.role != goals::Role::kWork ? "small" : step.size.empty() ? "medium" : step.size;
  usual.reviewed = (reviewed || step.review) && step.role == goals::Role::kWork;
  usual.instances = std::max<std::int64_t>(step.candidates, 1);
  price_task(usual, step.agent.empty() ? models::Price() : price);
  return usual;
}

std::int64_t count_unplanned(const goals::Goal& goal, const std::vector<bool>& live) {
  std::set<goals::Index> owned;
  for (goals::Index i = 0; i < goal.steps.size(); ++i) {
    if (live[i]) owned.insert(goal.steps[i].requirements.begin(), goal.steps[i].requirements.end());
  }
  std::int64_t unplanned = 0;
  for (goals::Index i = 0; i < goal.requirements.size(); ++i) {
    if (goals::is_unmet(goal.requirements[i]) && !goal.requirements[i].set_aside && !owned.contains(i))
      ++unplanned;
  }
  return unplanned;
}

// With enough agents.
std::int64_t longest_chain_ms(const goals::Goal& goal, std::vector<std::int64_t> ends) {
  std::vector<orchestration::Task> graph(goal.steps.size());
  for (std::size_t i = 0; i < graph.size(); ++i) graph[i].dependencies = goals::needs_of(goal, goal.steps[i]);
  std::int64_t longest = 0;
  for (const std::uint32_t index : orchestration::topological_order(graph)) {
    std::int64_t start = 0;
    for (const std::uint32_t needed : graph[index].dependencies) start = std::max(start, ends[needed]);
    longest = std::max(longest, ends[index] += start);
  }
  return longest;
}

}  // namespace

std::optional<models::Price> price_of_agent(const std::string& agent, const orchestration::AgentTypes& types,
                                            const models::PriceTable& prices) {
  const std::size_t slash = agent.find('/');
  const orchestration::AgentType* type = types.find(agent.substr(0, slash));
  if (type == nullptr || !type->cli.sign_in.empty() || type->models.empty()) return std::nullopt;
  auto price = prices.find("", slash == std::string::npos ? type->models.front() : agent.substr(slash + 1));
  return price.ok() ? std::optional(std::move(*price)) : std::nullopt;
}

Value estimate_goal(const goals::Goal& goal, goals::Index first, const EffortHistory& history,
                    const orchestration::AgentTypes& types, const models::PriceTable& prices, bool reviewed) {
  const std::vector<bool> live = goals::live_steps(goal);
  std::vector<std::int64_t> durations(goal.steps.size());
  std::int64_t cost = 0, tasks = 0, known = 0;
  for (goals::Index i = 0; i < goal.steps.size(); ++i) {
    const goals::Step& step = goal.steps[i];
    if (!live[i] || i < first || step.agent.empty()) continue;
    const std::optional<StepEffort> seen = history(step);
    const TaskEstimate usual = estimate_step(step, price_of_agent(step.agent, types, prices), reviewed);
    const StepEffort effort = seen.value_or(StepEffort{usual.cost_microusd, usual.minutes * 60'000});
    ++tasks;
    if (seen) ++known;
    cost += effort.microusd;
    durations[i] = effort.ms;
  }
  const auto [low, high] = cost_range(cost);
  return Value::Map{{"cost_microusd", cost},
                    {"cost_low_microusd", low},
                    {"cost_high_microusd", high},
                    {"duration_ms", longest_chain_ms(goal, std::move(durations))},
                    {"tasks", tasks},
                    {"unplanned", count_unplanned(goal, live)},
                    {"basis", 2 * known > tasks ? "history" : "usual"}};
}

Estimate estimate_plan(const goals::Goal& goal, const std::vector<orchestration::AgentType>& types,
                       const models::PriceTable& prices, bool reviewed) {
  const std::vector<bool> live = goals::live_steps(goal);
  std::vector<std::int64_t> durations(goal.steps.size());
  Estimate out;
  for (goals::Index i = 0; i < goal.steps.size(); ++i) {
    const goals::Step& step = goal.steps[i];
    if (!live[i] || (step.agent.empty() && step.role != goals::Role::kWork)) continue;
    const auto type = std::ranges::find(types, step.agent, &orchestration::AgentType::name);
    const std::string model = type == types.end() || type->models.empty() ? "" : type->models.front();
    const Result<models::Price> price = prices.find("", model);
    const TaskEstimate& task = out.tasks.emplace_back(
        estimate_step(step, price.ok() ? std::optional(*price) : std::nullopt, reviewed));
    out.cost_microusd += task.cost_microusd;
    out.minutes_alone += task.minutes * task.instances;
    durations[i] = task.minutes * 60'000;
  }
  out.minutes = longest_chain_ms(goal, std::move(durations)) / 60'000;
  out.unplanned = count_unplanned(goal, live);
  return out;
}

}  // namespace ez::planning
