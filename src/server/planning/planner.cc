#include "planning/planner.h"

#include <algorithm>

#include "base/check.h"
#include "base/json.h"
#include "base/name_list.h"
#include "models/config/config.h"
#include "orchestration/goal/briefs.h"
#include "planning/plan_rules.h"
#include "planning/proposer.h"
#include "planning/texts.h"

namespace ez::planning {
namespace {

using orchestration::AgentType;

constexpr std::size_t kMaxComplaints = 30;
constexpr std::size_t kMaxComplaintBytes = 12 * 1024;
// Who plans best, when nobody says; other types follow by name.
constexpr std::string_view kPlanners[] = {"claude", "gpt", "gemini", "mistral", "deepseek"};

// Everything that is wrong with an answer; empty: it is a plan.
std::vector<std::string> complaints_of(const Value& input, const PlanRequest& request, Plan& plan) {
  std::vector<std::string> out = answer_schema().check(input);
  if (!out.empty()) return out;
  plan.source = input.string_or("file", "");
  plan.summary = input.string_or("summary", "");
  plan.sizes.clear();
  for (const Value& entry : input.find("sizes")->as_list()) {
    const std::string_view size = entry.string_or("size", "");
    plan.sizes[std::string(entry.string_or("task", ""))] = size == "small"   ? Size::kSmall
                                                           : size == "large" ? Size::kLarge
                                                                             : Size::kMedium;
  }
  const orchestration::ParsedWorkflow parsed = orchestration::parse_workflow(plan.source);
  for (const orchestration::Diagnostic& mistake : parsed.diagnostics) {
    out.push_back(mistake.to_string() + (mistake.hint.empty() ? "" : " (" + mistake.hint + ")"));
  }
  if (parsed.ok()) out = broken_plan_rules(*parsed.workflow, request);
  plan.workflow = parsed.workflow;
  return out;
}

std::string listed(const std::vector<std::string>& complaints) {
  std::string text;
  for (std::size_t i = 0; i < complaints.size() && i < kMaxComplaints && text.size() < kMaxComplaintBytes;
       ++i)
    text += "- " + complaints[i] + "\n";
  if (complaints.size() > kMaxComplaints)
    text += "- and " + std::to_string(complaints.size() - kMaxComplaints) + " more\n";
  return text;
}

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

const JsonSchema& answer_schema() {
  static const JsonSchema schema = [] {
    auto value = parse_json(answer_schema_text());
    EZ_CHECK(value.ok(), "answer.json is no JSON");
    auto compiled = JsonSchema::compile(*value);
    EZ_CHECK(compiled.ok(), "answer.json is no schema");
    return *compiled;
  }();
  return schema;
}

std::string_view to_text(Size size) {
  return size == Size::kSmall ? "small" : size == Size::kMedium ? "medium" : "large";
}

std::string planner_instructions() {
  return std::string(orchestration::planning_advice_text()) + "\n" + std::string(planner_prompt_text());
}

std::string planner_question(const PlanRequest& request) {
  std::string text = "# Description\n\n" + request.description +
                     "\n\n# Agent types\n\n- exec: runs the shell script of `run`\n";
  for (const AgentType& type : request.types) text += "- " + type.name + ": " + type.speciality + "\n";
  if (request.only_these_types) text += "\nName them wherever an agent is needed; do not use `auto`.\n";
  if (request.inputs && !request.inputs->empty())
    text += "\n# Inputs\n\nBesides `repo`, the run is given: " + name_list(*request.inputs) + ".\n";
  if (!request.guidance.empty()) text += "\n# Template\n\n" + request.guidance;
  if (!request.repository.overview.empty()) text += "\n# Repository\n\n" + request.repository.overview;
  return text;
}

Result<Plan> make_plan(Proposer& proposer, const PlanRequest& request, const Progress& progress) {
  Plan plan;
  const std::uint32_t tries = std::clamp<std::uint32_t>(request.tries, 1, kMaxPlanTries);
  std::string mistakes;
  while (plan.answers < tries) {
    progress("asking " + request.model + (plan.answers == 0 ? "" : " again, with the mistakes"));
    EZ_ASSIGN(const Proposal proposal, proposer.propose(mistakes));
    ++plan.answers;
    const std::vector<std::string> complaints = proposal.missing.empty()
                                                    ? complaints_of(proposal.answer, request, plan)
                                                    : std::vector{proposal.missing};
    if (complaints.empty()) return plan;
    mistakes = listed(complaints);
    progress("its file has " + std::to_string(complaints.size()) +
             (complaints.size() == 1 ? " mistake:\n" : " mistakes:\n") + mistakes);
  }
  return Error(Code::PlanInvalid, request.model + " gave no workflow that can be used in " +
                                      std::to_string(tries) + (tries == 1 ? " answer" : " answers") +
                                      "; the last one:\n" + mistakes);
}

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
  return offered;
}

std::vector<AgentType> with_auto_type(std::vector<AgentType> types) {
  if (types.empty()) return types;
  AgentType chosen = types.front();
  chosen.name = orchestration::kAutoType;
  types.push_back(std::move(chosen));
  return types;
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
    if (!choice.model.empty()) return choice;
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
