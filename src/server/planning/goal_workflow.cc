#include "planning/goal_workflow.h"

#include "base/ascii.h"
#include "base/field_rules.h"
#include "base/headline.h"
#include "base/json.h"
#include "base/split.h"
#include "config/text.h"
#include "expression/expression.h"
#include "orchestration/file/definition.h"
#include "planning/goal_estimate.h"

namespace ez::planning {
namespace {

// Another attempt is cheaper than another plan: with three, too many goals run out of money
// (docs/PERFORMANCE.md).
constexpr int kGoalAttempts = 5;
constexpr std::size_t kMaxGoalTitle = 120;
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

Value planner_of(const std::string& agent) {
  const std::size_t slash = agent.find('/');
  Value need = Value::Map{{"type", agent.substr(0, slash)}};
  if (slash != std::string::npos) need.set("model", agent.substr(slash + 1));
  return need;
}

Status check_goal_request(const GoalRequest& request, std::string_view description) {
  if (description.empty())
    return Error(Code::InvalidArgument, "the description is empty", "Say in a few sentences what is wanted.");
  if (description.size() > kMaxGoalDescription) {
    return Error(Code::PayloadTooLarge, "the description has more than 256 KiB",
                 "Commit the long text to the repository, and name that file in a short description.");
  }
  if (!request.deadline.empty() && config::parse_duration_ms(request.deadline).value_or(0) <= 0)
    return Error(Code::InvalidArgument, "the deadline must be a time such as 90m or 24h");
  return {};
}

std::string cents_text(std::int64_t microusd) {
  const std::int64_t cents = (microusd + 9'999) / 10'000;
  return "$" + std::to_string(cents / 100) + "." + std::to_string(100 + cents % 100).substr(1);
}

}  // namespace

Result<GoalWorkflow> goal_workflow(const GoalRequest& request) {
  EZ_ASSIGN(Specs specs, read_specs(request.files));
  const std::string_view asked = strip(request.description);
  // What an earlier goal was for is no part of a new one.
  const bool has_own_files =
      request.files.size() > request.files.count(std::string(orchestration::goals::kRequirementsPath));
  std::string description(asked);
  if (asked.empty() || has_own_files) description += "\n\n" + specs.description;
  description = std::string(strip(description));
  if (description.empty() && !specs.edits.empty()) description = "Make the requirements hold.";
  EZ_TRY(check_goal_request(request, description));

  Value goal = Value::Map{{"approve", !request.yes}};
  if (!request.agents.empty()) goal.set("agents", Value::List(request.agents.begin(), request.agents.end()));
  if (!request.suite.empty()) goal.set("suite", request.suite);
  if (!specs.edits.empty()) {
    goal.set("plan", std::move(specs.edits));
    goal.set("complete", specs.complete && asked.empty());
  }
  Value budget =
      Value::Map{{"cost_usd", config::exact_dollars(request.budget_microusd)}, {"when_exceeded", "fail"}};
  if (!request.deadline.empty()) budget.set("deadline", request.deadline);
  const Value task = Value::Map{{"id", "goal"},
                                {"retry", Value::Map{{"max_attempts", kGoalAttempts}, {"max_backoff", "2s"}}},
                                {"agent", planner_of(request.planner)},
                                {"prompt", ez::Template::escape(description)}};
  const std::string title = headline_of(description);
  Value workflow = Value::Map{{"name", "goal"},
                              {"description", utf8_prefix(title, kMaxGoalTitle)},
                              {"inputs", Value::Map{{"repo", Value::Map{{"type", "git"}}}}},
                              {"repository", "${{ inputs.repo }}"},
                              {"budget", std::move(budget)},
                              {"goal", std::move(goal)},
                              {"tasks", Value::List{task}}};
  if (!request.environment.is_null()) workflow.set("environment", request.environment);
  if (request.pull_request) {
    workflow.set("publish",
                 Value::Map{{"pull_request", Value::Map{}}, {"follow_up", Value::Map{{"tries", 0}}}});
  }
  return GoalWorkflow{to_pretty_json(workflow), std::move(specs.notes)};
}

Status check_goal_budget(const GoalRequest& request, const orchestration::AgentTypes& types,
                         const models::PriceTable& prices) {
  const std::optional<models::Price> price = price_of_agent(request.planner, types, prices);
  const std::int64_t least =
      price ? models::cost_upper_microusd(*price, kLeastPlanInput, kLeastPlanOutput) : 0;
  if (request.budget_microusd >= least) return {};
  return Error(Code::BudgetExceeded,
               "the budget is too small: a plan by " + request.planner + " alone takes " + cents_text(least) +
                   " or more",
               "Give a larger budget, or name a cheaper agent. Nothing was spent.");
}

std::vector<std::string> preferred_agents(const orchestration::AgentTypes& types) {
  std::vector<std::string> order;
  const orchestration::AgentTypes built_in = orchestration::builtin_agent_types();
  for (const orchestration::AgentType& type : types.types) {
    if (built_in.find(type.name) == nullptr) order.push_back(type.name);
  }
  for (const std::string_view name : kUsualAgents) {
    if (types.find(name) != nullptr) order.emplace_back(name);
  }
  return order;
}

Value environment_of(const Project& project) {
  if (project.setup.empty()) return {};
  std::string setup;
  for (const std::string& line : project.setup) setup += line + "\n";
  Value::List ecosystems;
  for (const std::string& name : split_between(project.registry, ',')) ecosystems.emplace_back(strip(name));
  return Value::Map{{"network", std::move(ecosystems)}, {"setup", setup}};
}

}  // namespace ez::planning
