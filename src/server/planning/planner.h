// From a description to a workflow file, by a model or an agent: `ez new`.
//
// A proposer (proposer.h) gives a structured answer (answer.json). Its file is checked like any workflow file
// and by the rules of plans (plan_rules.h). Mistakes go back to it, for at most PlanRequest::tries answers in
// all; a plan that does not pass is never returned.
//
// Threads: one at a time for each model; blocks.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/value.h"
#include "models/prices.h"
#include "orchestration/agent_types/agent_types.h"
#include "orchestration/file/parse.h"

namespace ez::planning {

inline constexpr std::size_t kMaxDescriptionBytes = 256 * 1024;
inline constexpr std::size_t kMaxPlannedTasks = 200;
inline constexpr std::uint32_t kMaxPlanTries = 10;
inline constexpr std::int64_t kPlanOutputTokens = 16'000;  // of one answer

// A model that plans: the gateway of this process (api/planner_model.h), or a script in tests.
class PlannerModel {
 public:
  virtual ~PlannerModel() = default;
  // Whether that name leads to a provider with a key, or to a recording.
  [[nodiscard]] virtual bool serves(const std::string& model) const = 0;
  // A request and its whole answer, in the Messages dialect. Errors: MODEL_… and those of the gateway.
  [[nodiscard]] virtual Result<Value> ask(const Value& request) = 0;
  [[nodiscard]] virtual std::int64_t spent_microusd() const = 0;
  [[nodiscard]] virtual const models::PriceTable& prices() const = 0;
};

enum class Size : std::uint8_t { kSmall, kMedium, kLarge };
[[nodiscard]] std::string_view to_text(Size size);

// What the planner knows of the repository.
struct PlanRepository {
  std::string overview;  // for its prompt; empty: no repository is known
  Value::List tools;     // that read it, as the Messages dialect defines tools
  // Calls one of them. The message of an error is the tool's answer.
  std::function<Result<std::string>(const std::string& tool, const Value& input)> read;
};

struct PlanRequest {
  std::string description;
  std::string guidance;                         // of a template; empty: none
  std::string model;                            // that plans
  std::vector<orchestration::AgentType> types;  // that tasks may have, besides exec
  bool only_these_types = false;                // the person has named them, so ez may not choose others
  std::uint32_t tries = 4;                      // answers of the model, the first one included
  std::int64_t limit_microusd = 0;              // reading ends when half of it is spent; 0: no limit
  PlanRepository repository;
  // Names of the inputs, besides `repo`, of a run that is to follow; none: no run follows.
  std::optional<std::vector<std::string>> inputs;
};

struct Plan {
  std::string source;  // the workflow file, as the model wrote it
  std::shared_ptr<const orchestration::Workflow> workflow;
  std::string summary;
  std::map<std::string, Size, std::less<>> sizes;  // by task id
  std::uint32_t answers = 0;                       // that it took
};

// What it is about to do or found out, for people: "asking claude-opus-5-5", "the file has 2 mistakes: …".
using Progress = std::function<void(const std::string&)>;

// Errors: PLAN_INVALID (the message has the last mistakes), MODEL_DECLINED, MODEL_REPLY_INVALID, and those of
// the model.
[[nodiscard]] Result<Plan> make_plan(PlannerModel& model, const PlanRequest& request,
                                     const Progress& progress);

// The agent types that tasks may have: those of `wanted`, or all built-in agents that have a key, and
// `agent`, a command-line agent that is known to work (may be empty). AGENT_TYPE_UNKNOWN.
[[nodiscard]] Result<std::vector<orchestration::AgentType>> offered_types(
    const PlannerModel& model, const orchestration::AgentTypes& types, const std::vector<std::string>& wanted,
    const std::string& agent);

// For estimates: those types and `auto`, which is priced like the first of them.
[[nodiscard]] std::vector<orchestration::AgentType> with_auto_type(
    std::vector<orchestration::AgentType> types);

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
