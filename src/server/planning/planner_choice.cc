// Whose model plans, and which agent types its tasks may have; see planner.h.
#include <algorithm>

#include "models/config/config.h"
#include "planning/planner.h"

namespace ez::planning {
namespace {

using orchestration::AgentType;

constexpr std::size_t kMaxOfferedTypes = 16;  // as many as a goal takes
// Who plans best, when nobody says; other types follow by name.
constexpr std::string_view kPlanners[] = {"claude", "gpt", "gemini", "mistral", "deepseek"};

std::vector<const AgentType*> in_planning_order(const orchestration::AgentTypes& types) {
  std::vector<const AgentType*> order;
  for (const std::string_view name : kPlanners) {
    if (const AgentType* type = types.find(name)) order.push_back(type);
  }
  for (const AgentType& type : types.types) {
    if (std::find(order.begin(), order.end(), &type) == order.end()) order.push_back(&type);
  }
  return order;
}

std::string first_served(const PlannerModel& model, const AgentType& type) {
  const auto found = std::ranges::find_if(type.models, [&](const auto& name) { return model.serves(name); });
  return found == type.models.end() ? "" : *found;
}

Error unknown_planner_type(const std::string& name) {
  return Error(Code::AgentTypeUnknown, "no agent type is named " + name,
               "`ez agent --list-types` shows them.");
}

}  // namespace

Result<std::vector<AgentType>> offered_types(const PlannerModel& model,
                                             const orchestration::AgentTypes& types,
                                             const std::vector<std::string>& wanted,
                                             const std::string& agent) {
  for (const std::string& name : wanted) {
    if (name != "exec" && types.find(name) == nullptr) return unknown_planner_type(name);
  }
  std::vector<AgentType> offered;
  for (const AgentType* type : in_planning_order(types)) {
    // Command-line agents have to be installed, so they are offered only when named.
    const bool named = wanted.empty() ? type->runner == "llm" || type->name == agent
                                      : std::ranges::count(wanted, type->name) > 0;
    if (named && (type->runner != "llm" || !first_served(model, *type).empty())) offered.push_back(*type);
  }
  if (offered.size() > kMaxOfferedTypes) offered.resize(kMaxOfferedTypes);
  return offered;
}

Result<PlannerChoice> choose_planner(const PlannerModel& model, const orchestration::AgentTypes& types,
                                     const std::string& planner, const std::vector<std::string>& wanted) {
  PlannerChoice choice;
  EZ_ASSIGN(choice.types, offered_types(model, types, wanted, ""));
  if (!planner.empty() && types.find(planner) == nullptr) return unknown_planner_type(planner);
  for (const AgentType* type : in_planning_order(types)) {
    if (planner.empty() ? type->runner != "llm" : planner != type->name) continue;
    choice.type = type->name;
    choice.model = first_served(model, *type);
    if (choice.model.empty()) continue;
    if (choice.types.empty()) choice.types.push_back(*type);
    return choice;
  }
  std::string names;
  for (const std::string& name : models::ready_made_key_names()) names += (names.empty() ? "" : ", ") + name;
  return Error(Code::ModelNotFound,
               planner.empty()
                   ? "no provider of models has a key here, so nothing can plan"
                   : "no provider that has a model of the agent type " + planner + " has a key here",
               "Keys are looked for in the environment: " + names +
                   " (each also as NAME_2 … and as a list in NAMES), or as models.yaml says (--models).");
}

}  // namespace ez::planning
