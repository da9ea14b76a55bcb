#include "worker/attempt/colleagues.h"

#include <algorithm>

#include "checks/reading/check_text.h"
#include "config/agent_name.h"
#include "config/cost_role.h"
#include "worker/attempt/roles.h"
#include "worker/goal/goal_runner.h"

namespace ez::agents::checks {
namespace {

// The family of a model stands for its vendor: "claude" of "claude-opus-5-5".
std::string_view family_of(std::string_view model) {
  const std::string_view name = file_name(model);
  return name.substr(0, name.find_first_of("-0123456789"));
}

std::string_view family_of(const orchestration::AgentType& type) {
  return family_of(type.models.empty() ? type.name : type.models[0]);
}

bool is_not_available(const Status& status) {
  constexpr Code kAbsent[] = {Code::ModelUnknown,        Code::ModelNotFound,    Code::ModelNotAllowed,
                              Code::ModelKeyRefused,     Code::ModelUnavailable, Code::PriceUnknown,
                              Code::GatewayMissing,      Code::SignInMissing,    Code::AgentProgramMissing,
                              Code::ModelRequestRefused, Code::AgentLimitReached};
  return !status.ok() &&
         std::find(std::begin(kAbsent), std::end(kAbsent), status.error().code()) != std::end(kAbsent);
}

std::vector<std::string> others_than(const Agents& agents, const protocol::WorkItem& author) {
  const orchestration::AgentType* own = agents.types.find(author.agent_type);
  const std::string model = config::agent_name(author.agent_type, author.agent_model).model;
  const std::string_view family = own != nullptr && model.empty() ? family_of(*own) : family_of(model);
  std::vector<std::pair<int, std::string>> ranked;
  for (const orchestration::AgentType& type : agents.types.types) {
    const bool served = std::count(agents.served.begin(), agents.served.end(), type.name) > 0;
    const bool foreign = family_of(type) != family;
    if (&type == own) {
      ranked.emplace_back(3, type.name);
    } else if (served) {
      ranked.emplace_back(foreign ? 0 : 2, type.name);
    } else if (foreign && type.runner == "llm") {
      ranked.emplace_back(1, type.name);
    }
  }
  std::sort(ranked.begin(), ranked.end());
  std::vector<std::string> names;
  for (auto& [rank, name] : ranked) names.push_back(std::move(name));
  return names;
}

}  // namespace

protocol::TaskResult run_colleague(const AttemptRequest& attempt, const protocol::WorkItem& item,
                                   const std::string& commit) {
  auto runner = attempt.agents.make(item);
  if (runner.ok()) runner = in_goal_role(item, std::move(*runner));
  if (!runner.ok()) return failure_of(item, protocol::Outcome::kFailed, runner.error());
  return run_attempt(attempt.of(attempt.job.of(item), commit), **runner);
}

protocol::TaskResult ask_colleague(const AttemptRequest& attempt, const std::string& type,
                                   protocol::WorkItem& item, const std::string& commit) {
  std::vector<std::string> types;
  if (type.empty()) types = others_than(attempt.agents, attempt.job.item);
  if (types.empty()) types.push_back(type);
  item.secrets.clear();
  mark_role(attempt, item.workspace.mode == "write" ? config::kTesterRole : config::kReviewerRole, item);
  const protocol::WorkItem asked = item;
  protocol::TaskResult result;
  for (const std::string& each : types) {
    item = asked;
    give_to(item, each);
    AttemptRequest next = attempt;
    next.job.may_wait = attempt.job.may_wait && &each == &types.back();
    result = run_colleague(next, item, commit);
    if (!result.outage && !is_not_available(status_of(result))) break;
  }
  result.agent_rests = result.agent_rests && item.agent_type == asked.agent_type;
  return result;
}

}  // namespace ez::agents::checks
