#include "runners/programs/agent_model.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/split.h"
#include "checks/plan/colleagues.h"
#include "config/model_catalogue.h"
#include "orchestration/agent_types/agent_types_cli.h"
#include "orchestration/agent_types/roles.h"
#include "runners/programs/personal_account.h"
#include "runners/programs/usage_check.h"

namespace ez::agents {
namespace {

void prefer_allowed_model(http::Web& web, const Workplace& place, std::vector<std::string>& models) {
  const auto is_refused = [&](const std::string& model) {
    const auto route = ask_route(web, place.item(), model, "", place.cancel());
    return route && route->provider.empty();
  };
  if (models.size() < 2) return;
  const std::vector<std::string> substitutes = config::substitutes_of_model(models[0]);
  if (std::ranges::count(substitutes, models[1]) > 0 && is_refused(models[0]) && !is_refused(models[1]))
    models.erase(models.begin());
}

void remark_on_effort(const std::string& who, const std::string& asked, const std::string& used,
                      RunnerResponse& response) {
  remark_on_substitute(who + " does not take the effort " + asked + " here, and has worked at " +
                           (used.empty() ? "its default" : used),
                       response);
}

}  // namespace

void fit_agent_type(http::Web& web, const Workplace& place, orchestration::AgentType& type,
                    RunnerResponse& response) {
  const config::AgentName agent = config::agent_name(type.name, place.item().agent_model);
  const bool is_program = type.runner == "cli";
  if (agent.model.empty() && (!is_program || mentions(type.cli, "{gateway}")))
    prefer_allowed_model(web, place, type.models);
  if (!agent.effort.empty()) type.effort = agent.effort;
  if (!config::is_effort_level(type.effort)) return;
  if (!takes_effort(type)) return remark_on_effort(type.name, type.effort, "", response);
  const std::vector<std::string> models = models_in_order(place.item(), type);
  // Other models get what the person has asked for, wherever the gateway passes requests on.
  if (models.empty() || config::vendor_of_model(models[0]) == nullptr) return;
  const auto route = ask_route(web, place.item(), models[0], type.effort, place.cancel());
  if (!route || route->effort == type.effort) return;
  remark_on_effort(models[0], type.effort, route->effort, response);
  if (!route->effort.empty()) type.effort = route->effort;
}

void drop_unset_effort(const protocol::WorkItem& item, orchestration::AgentType& type) {
  if (config::is_effort_level(type.effort) || !config::agent_name("", item.agent_model).effort.empty())
    return;
  const auto has_effort = [](const std::string& text) { return text.find("{effort}") != std::string::npos; };
  std::vector<std::string>& words = type.cli.command;
  words.erase(std::remove_if(words.begin() + 1, words.end(), has_effort), words.end());
  std::erase_if(type.cli.env, [&](const auto& variable) { return has_effort(variable.second); });
  type.effort.clear();
}

std::vector<std::string> usual_models(const Job& job, const orchestration::AgentType& type) {
  return offered_models(type, job.host.sandbox, job.item.model_gateway.url);
}

std::vector<std::string> models_in_order(const protocol::WorkItem& item,
                                         const orchestration::AgentType& type) {
  std::vector<std::string> models = type.models;
  const std::string own = config::agent_name(type.name, item.agent_model).model;
  if (own.empty()) return models;
  const std::vector<std::string> substitutes = config::substitutes_of_model(own);
  std::erase(models, own);
  std::stable_partition(models.begin(), models.end(),
                        [&](const std::string& model) { return std::ranges::count(substitutes, model) > 0; });
  models.insert(models.begin(), own);
  return models;
}

Status check_model(const RunnerPorts& ports, const Workplace& place, const orchestration::AgentType& type,
                   RunnerResponse& response) {
  const std::vector<std::string> models = models_in_order(place.item(), type);
  const auto served =
      ask_for_model(ports.web, place.item(), models.empty() ? "" : models[0], type.name, place.cancel());
  const std::string other = type.name + "-subscription";
  if (served.ok()) {
    response.remark_on_price(*served);
    return {};
  }
  if (ports.types.find(other) == nullptr || served.error().code() != Code::ModelNotFound)
    return served.error();
  return Error(served.error().code(),
               served.error().message() + "; with a subscription, use the agent type " + other);
}

Error failure_before_first_step(const protocol::WorkItem& item, const Error& failure) {
  const bool is_vague = failure.code() == Code::AgentFailed || failure.code() == Code::CommandFailed;
  return is_vague && item.conversation.bool_or("reviews", false)
             ? Error(Code::ModelRequestRefused, failure.message())
             : failure;
}

void remark_on_dropped_effort(const std::string& model, const std::string& effort, std::string_view dropped,
                              RunnerResponse& response) {
  constexpr std::string_view kLowered = "effort above ";
  constexpr std::string_view kMembers[] = {"thinking", "reasoning", "reasoning_effort",
                                           "output_config.effort"};
  if (!config::is_effort_level(effort)) return;
  for (const std::string_view part : split_between<std::string_view>(dropped, ',')) {
    const std::string_view name = strip(part);
    if (name.starts_with(kLowered))
      remark_on_effort(model, effort, std::string(name.substr(kLowered.size())), response);
    if (std::ranges::count(kMembers, name) > 0) remark_on_effort(model, effort, "", response);
  }
}

void remark_on_substitute(const std::string& text, RunnerResponse& response) {
  const Remark remark{checks::kSubstitutedRemark, text, {}};
  if (std::ranges::count(response.remarks, remark) == 0) response.remarks.push_back(remark);
}

}  // namespace ez::agents
