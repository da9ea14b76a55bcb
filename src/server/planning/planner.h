// The first round of a goal's planner without a run, for `ez new`: a model of this process gets the prompt
// and the tools that a worker would give it.
//
// Threads: one at a time for each model; blocks.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/value.h"
#include "models/prices.h"
#include "orchestration/agent_types/agent_types.h"
#include "planning/recorded_plan.h"

namespace ez::planning {

inline constexpr std::uint32_t kMaxPlanTries = 10;

// A model that plans: the gateway of this process (api/planner_model.h), or a script in tests.
class PlannerModel {
 public:
  virtual ~PlannerModel() = default;
  // Whether that name leads to a provider with a key, or to a recording.
  [[nodiscard]] virtual bool serves(const std::string& model) const = 0;
  // MODEL_NOT_ALLOWED when the settings of that repository send its work elsewhere.
  [[nodiscard]] virtual Status check_repository(const std::string& /*model*/,
                                                const std::string& /*place*/) const {
    return {};
  }
  // A request and its whole answer, in the Messages dialect. Errors: MODEL_… and those of the gateway.
  [[nodiscard]] virtual Result<Value> ask(const Value& request) = 0;
  [[nodiscard]] virtual std::int64_t spent_microusd() const = 0;
  [[nodiscard]] virtual const models::PriceTable& prices() const = 0;
};

// What the planner knows of the repository.
struct PlanRepository {
  std::string overview;  // for its prompt; empty: no repository is known
  Value::List tools;     // that read it, as the Messages dialect defines tools
  // Calls one of them. The message of an error is the tool's answer.
  std::function<Result<std::string>(const std::string& tool, const Value& input)> read;
};

struct PlanRequest {
  std::string description;
  std::string model;                            // that plans
  std::vector<orchestration::AgentType> types;  // that tasks may have; not empty
  std::uint32_t tries = 4;                      // how often it may hand in its plan
  std::int64_t limit_microusd = 0;              // reading ends when half of it is spent; 0: no limit
  PlanRepository repository;
  std::set<std::string> taken_ids;  // of requirements and milestones that the goal has besides
  bool review = true;               // of the planned tasks
  bool has_recording = false;
};

struct Plan {
  Value::List edits;
  std::string summary;
  std::uint32_t answers = 0;  // how often it was handed in
  std::int64_t spent_microusd = 0;
  std::optional<RecordedPlan> recorded{};  // instead of edits
};

// What it is about to do or found out, for people: "asking claude-opus-5-5".
using Progress = std::function<void(const std::string&)>;

// Errors: PLAN_INVALID (the message has the last mistakes), MODEL_DECLINED, MODEL_REPLY_INVALID, and those of
// the model.
[[nodiscard]] Result<Plan> make_plan(PlannerModel& model, const PlanRequest& request,
                                     const Progress& progress);

// For any planner. Calls `ask` with the mistakes of the last answer while it gives PLAN_INVALID.
[[nodiscard]] Result<Plan> plan_in_tries(const PlanRequest& request, const Progress& progress,
                                         const std::function<Result<Plan>(const std::string&)>& ask);
// What it is told besides the description.
[[nodiscard]] std::string planning_terms(const PlanRequest& request);
// PLAN_INVALID for what only the run would find: an id that is taken, or a check that cannot fail.
[[nodiscard]] Status check_planned_edit(const Value& edit, const PlanRequest& request);

// What that template adds to a description; empty for an empty name. INVALID_ARGUMENT.
[[nodiscard]] Result<std::string> template_guidance(const std::string& name);

// The agent types that tasks may have: those of `wanted`, or all built-in agents that have a key, and
// `agent`, a command-line agent that is known to work (may be empty). AGENT_TYPE_UNKNOWN.
[[nodiscard]] Result<std::vector<orchestration::AgentType>> offered_types(
    const PlannerModel& model, const orchestration::AgentTypes& types, const std::vector<std::string>& wanted,
    const std::string& agent);

// Whose model plans, and offered_types(). `planner` empty: the first of a usual order that has a key. Errors:
// MODEL_NOT_FOUND (it names the variables that keys are looked for in), AGENT_TYPE_UNKNOWN.
struct PlannerChoice {
  std::string type;   // that plans
  std::string model;  // the first of its models that is served
  std::vector<orchestration::AgentType> types;
};
[[nodiscard]] Result<PlannerChoice> choose_planner(const PlannerModel& model,
                                                   const orchestration::AgentTypes& types,
                                                   const std::string& planner,
                                                   const std::vector<std::string>& wanted);

}  // namespace ez::planning
