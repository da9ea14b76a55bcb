#include "planning/goal_estimate.h"

#include <algorithm>
#include <cmath>
#include <set>

#include "config/agent_name.h"
#include "orchestration/dag.h"
#include "orchestration/goal/access.h"

namespace ez::planning {
namespace {

namespace goals = orchestration::goals;

std::string size_of_step(const goals::Step& step) {
  constexpr std::size_t kFewTests = 3, kManyTests = 15;
  if (step.role == goals::Role::kWork) return step.size.empty() ? "medium" : step.size;
  if (step.role == goals::Role::kTests && step.requirements.size() > kFewTests)
    return step.requirements.size() > kManyTests ? "large" : "medium";
  return step.role == goals::Role::kExplore ? "medium" : "small";
}

TaskEstimate estimate_step(const goals::Step& step, const std::optional<models::Price>& price,
                           bool reviewed) {
  TaskEstimate usual;
  usual.task = step.id;
  usual.agent = step.agent.empty() ? "exec" : step.agent.substr(0, step.agent.find('/'));
  if (!step.agent.empty()) usual.size = size_of_step(step);
  // A job's share of its judge counts as its review.
  usual.reviewed = (reviewed || step.review || step.is_job) && step.role == goals::Role::kWork;
  usual.instances = std::max<std::int64_t>(step.candidates, 1);
  price_task(usual, step.agent.empty() ? models::Price() : price);
  return usual;
}

StepEffort guessed_effort(const goals::Goal& goal, const goals::Step& step,
                          const orchestration::AgentTypes& types, StepEffort usual) {
  const orchestration::AgentType* type = types.find(step.agent.substr(0, step.agent.find('/')));
  if (!goal.design.stack.empty() && !step.is_job && !step.judges && type != nullptr && type->runner == "llm")
    usual.microusd = cost_with_design(usual.microusd);
  return usual;
}

std::int64_t count_unplanned(const goals::Goal& goal, const std::vector<bool>& live) {
  std::set<goals::Index> owned;
  for (goals::Index i = 0; i < goal.steps.size(); ++i) {
    if (live[i]) owned.insert(goal.steps[i].requirements.begin(), goal.steps[i].requirements.end());
  }
  std::int64_t unplanned = 0;
  for (goals::Index i = 0; i < goal.requirements.size(); ++i) {
    const goals::Requirement& one = goal.requirements[i];
    if (goals::is_unmet(one) && !one.set_aside && !goals::is_access(one) && !owned.contains(i)) ++unplanned;
  }
  return unplanned;
}

// With enough agents.
std::int64_t longest_chain_ms(const std::vector<orchestration::Task>& graph, std::vector<std::int64_t> ends) {
  std::int64_t longest = 0;
  for (const std::uint32_t index : orchestration::topological_order(graph)) {
    std::int64_t start = 0;
    for (const std::uint32_t needed : graph[index].dependencies) start = std::max(start, ends[needed]);
    longest = std::max(longest, ends[index] += start);
  }
  return longest;
}

std::int64_t longest_chain_ms(const goals::Goal& goal, std::vector<std::int64_t> ends) {
  std::vector<orchestration::Task> graph(goal.steps.size());
  for (std::size_t i = 0; i < graph.size(); ++i) graph[i].dependencies = goals::needs_of(goal, goal.steps[i]);
  return longest_chain_ms(graph, std::move(ends));
}

// Returns its duration in milliseconds.
std::int64_t add_planned_step(const goals::Step& step, const std::vector<orchestration::AgentType>& types,
                              const models::PriceTable& prices, bool reviewed, Estimate& out) {
  const auto type = std::ranges::find(types, step.agent, &orchestration::AgentType::name);
  const std::string model = type == types.end() || type->models.empty() ? "" : type->models.front();
  const Result<models::Price> price = prices.find("", model);
  const TaskEstimate& task = out.tasks.emplace_back(
      estimate_step(step, price.ok() ? std::optional(*price) : std::nullopt, reviewed));
  out.cost_microusd += task.cost_microusd;
  out.minutes_alone += task.minutes * task.instances;
  return task.minutes * 60'000;
}

// What finished steps of one role and agent took, beside what is usual for their sizes.
struct OwnSamples {
  StepEffort actual, usual;

  void add(const StepEffort& took, const StepEffort& expected) {
    actual = {actual.microusd + took.microusd, actual.ms + took.ms};
    usual = {usual.microusd + expected.microusd, usual.ms + expected.ms};
  }
  [[nodiscard]] StepEffort scaled_to(const StepEffort& expected) const {
    const auto share = [](std::int64_t sum, std::int64_t part, std::int64_t whole) -> std::int64_t {
      return std::llround(static_cast<double>(sum) * static_cast<double>(part) / static_cast<double>(whole));
    };
    return {usual.microusd > 0 ? share(actual.microusd, expected.microusd, usual.microusd)
                               : share(actual.microusd, expected.ms, usual.ms),
            share(actual.ms, expected.ms, usual.ms)};
  }
};

// A step that has outlasted its estimate still has a tenth of it to go.
StepEffort effort_left(const StepEffort& whole, const StepEffort& spent) {
  return {std::max(whole.microusd - spent.microusd, whole.microusd / 10),
          std::max(whole.ms - spent.ms, whole.ms / 10)};
}

// The longer of the longest chain and the time in which the workers of a type get through its steps.
std::int64_t time_to_go_ms(const goals::Goal& goal, std::vector<std::int64_t> durations,
                           const GoalProgress& progress) {
  struct Load {
    std::int64_t work_ms = 0, wait_ms = 0;
  };
  std::map<std::string, Load> loads;
  for (std::size_t i = 0; i < durations.size(); ++i) {
    const std::string& agent = goal.steps[i].agent;
    const std::int64_t wait_ms = i < progress.steps.size() ? progress.steps[i].wait_ms : 0;
    Load& load = loads[agent.empty() ? "exec" : agent.substr(0, agent.find('/'))];
    load = {load.work_ms + durations[i], std::max(load.wait_ms, wait_ms)};
    durations[i] += wait_ms;
  }
  std::int64_t longest = longest_chain_ms(goal, std::move(durations));
  for (const auto& [type, slots] : progress.slots) {
    if (slots > 0) longest = std::max(longest, loads[type].wait_ms + loads[type].work_ms / slots);
  }
  return longest;
}

}  // namespace

std::optional<models::Price> price_of_agent(const std::string& agent, const orchestration::AgentTypes& types,
                                            const models::PriceTable& prices) {
  const config::AgentName name = config::agent_name(agent);
  const orchestration::AgentType* type = types.find(name.type);
  if (type == nullptr || !type->cli.sign_in.empty() || type->models.empty()) return std::nullopt;
  auto price = prices.find("", name.model.empty() ? type->models.front() : name.model);
  return price.ok() ? std::optional(std::move(*price)) : std::nullopt;
}

Value estimate_goal(const goals::Goal& goal, goals::Index first, const GoalProgress& progress,
                    const orchestration::AgentTypes& types, const models::PriceTable& prices, bool reviewed) {
  const auto usual_effort = [&](const goals::Step& step) {
    const TaskEstimate usual = estimate_step(step, price_of_agent(step.agent, types, prices), reviewed);
    return StepEffort{usual.cost_microusd, std::max<std::int64_t>(usual.minutes, 1) * 60'000};
  };
  // Jobs begin together, so those that have ended are the smallest.
  const bool has_open_jobs = std::ranges::any_of(goal.steps, [](const goals::Step& step) {
    return step.is_job && step.outcome == goals::Outcome::kOpen;
  });
  std::map<std::pair<goals::Role, std::string>, OwnSamples> samples;
  std::int64_t wait_ms = 0;
  for (std::size_t i = 0; i < progress.steps.size(); ++i) {
    const goals::Step& step = goal.steps[i];
    if (progress.steps[i].is_sample && !(step.is_job && has_open_jobs))
      samples[{step.role, step.agent}].add(progress.steps[i].spent, usual_effort(step));
    wait_ms = std::max(wait_ms, progress.steps[i].wait_ms);
  }
  const std::vector<bool> live = goals::live_steps(goal);
  std::vector<std::int64_t> durations(goal.steps.size());
  std::int64_t cost = 0, undesigned = 0, tasks = 0, usual_ms = 0, known_ms = 0, own_ms = 0, sketched = 0;
  for (goals::Index i = 0; i < goal.milestones.size(); ++i) sketched += goals::is_sketch(goal, i) ? 1 : 0;
  for (goals::Index i = first; i < goal.steps.size(); ++i) {
    const goals::Step& step = goal.steps[i];
    const auto alike = samples.find({step.role, step.agent});
    const bool is_own = alike != samples.end();
    if (!live[i] || (step.agent.empty() && !is_own)) continue;
    const StepEffort usual = usual_effort(step);
    const std::optional<StepEffort> seen = is_own        ? alike->second.scaled_to(usual)
                                           : step.is_job ? std::nullopt
                                                         : progress.history(step);
    const StepEffort spent = i < progress.steps.size() ? progress.steps[i].spent : StepEffort();
    const StepEffort left = effort_left(seen.value_or(guessed_effort(goal, step, types, usual)), spent);
    undesigned += effort_left(seen.value_or(usual), spent).microusd;
    cost += left.microusd;
    durations[i] = left.ms;
    if (step.agent.empty()) continue;
    ++tasks;
    usual_ms += usual.ms;
    if (seen) known_ms += usual.ms;
    if (is_own) own_ms += usual.ms;
  }
  const auto plans = [](const goals::Step& step) {
    return step.role == goals::Role::kPlan && step.outcome == goals::Outcome::kOpen;
  };
  const auto [low, high] = cost_range(cost);
  return Value::Map{{"cost_microusd", cost},
                    {"cost_low_microusd", low},
                    {"cost_high_microusd", std::max(high, undesigned)},
                    {"duration_ms", longest_chain_ms(goal, durations)},
                    {"remaining_ms", time_to_go_ms(goal, durations, progress)},
                    {"wait_ms", wait_ms},
                    {"tasks", tasks},
                    {"unplanned", count_unplanned(goal, live)},
                    {"sketched", sketched},
                    {"planning", std::ranges::any_of(goal.steps, plans)},
                    {"basis", 2 * known_ms > usual_ms ? "history" : "usual"},
                    {"from_this_goal", 2 * own_ms > usual_ms}};
}

Estimate estimate_plan(const goals::Goal& goal, const std::vector<orchestration::AgentType>& types,
                       const models::PriceTable& prices, bool reviewed) {
  const std::vector<bool> live = goals::live_steps(goal);
  std::vector<std::int64_t> durations(goal.steps.size());
  Estimate out;
  for (goals::Index i = 0; i < goal.steps.size(); ++i) {
    const goals::Step& step = goal.steps[i];
    if (!live[i] || (step.agent.empty() && step.role != goals::Role::kWork)) continue;

    durations[i] = add_planned_step(step, types, prices, reviewed, out);
  }
  out.minutes = longest_chain_ms(goal, std::move(durations)) / 60'000;
  out.unplanned = count_unplanned(goal, live);
  return out;
}

Estimate estimate_plan(const RecordedPlan& plan, const std::vector<orchestration::AgentType>& types,
                       const models::PriceTable& prices) {
  std::vector<std::int64_t> durations;
  Estimate out;
  for (const orchestration::Task& task : plan.workflow->tasks) {
    goals::Step step;
    step.id = task.id;
    step.role = goals::Role::kWork;
    if (task.prompt) step.agent = task.automatic ? types.front().name : task.agent.type;
    if (plan.sizes.contains(task.id)) step.size = plan.sizes.at(task.id);
    durations.push_back(add_planned_step(step, types, prices, false, out));
  }
  out.minutes = longest_chain_ms(plan.workflow->tasks, std::move(durations)) / 60'000;
  return out;
}

}  // namespace ez::planning
