#include "orchestration/agent_types/roles.h"

#include <algorithm>

#include "config/model_catalogue.h"
#include "orchestration/agent_types/agent_types_cli.h"

namespace ez::orchestration {
namespace {

bool has_own_models(const AgentType& type) {
  const AgentType* built_in = builtin_agent_types().find(type.name);
  return built_in == nullptr || built_in->models != type.models;
}

// The built-in agent's first prompt has a tenth of a program's tokens, but it needs a key.
const AgentType& usual_reviewer_type(const AgentTypes& types, const AgentType& author,
                                     const config::ModelVendor& vendor) {
  const AgentType* built_in = types.find(vendor.agent);
  const bool is_program_on_key =
      author.runner == "cli" && author.cli.sign_in.empty() && mentions(author.cli, "{gateway}");
  return is_program_on_key && built_in != nullptr && built_in->runner == "llm" ? *built_in : author;
}

}  // namespace

std::string_view program_of(const AgentType& type) {
  return type.runner != "cli" || type.cli.command.empty() ? std::string_view() : type.cli.command[0];
}

bool takes_effort(const AgentType& type) { return type.runner == "llm" || mentions(type.cli, "{effort}"); }

std::vector<std::string> middle_models(const AgentType& type, const std::string& model) {
  const config::ModelVendor* vendor = config::vendor_of_model(model);
  if (vendor == nullptr || (type.runner == "cli" && !mentions(type.cli, "{model}"))) return {};
  const std::string provider = model.substr(0, model.rfind('/') + 1), name = model.substr(provider.size());
  if (std::ranges::count(vendor->middle, name) > 0) return {model};
  const bool is_program_new = std::ranges::count(vendor->newer_than_program, name) > 0;
  std::vector<std::string> models =
      config::models_of_tier(vendor->name + ":middle", is_program_new ? "" : program_of(type));
  for (std::string& each : models) each.insert(0, provider);
  return models;
}

std::vector<std::string> batch_models(const AgentType& type, const std::string& model) {
  std::vector<std::string> models = middle_models(type, model);
  if (has_own_models(type))
    std::erase_if(models, [&](const std::string& one) { return std::ranges::count(type.models, one) == 0; });
  return models;
}

std::vector<config::AgentName> reviewers_for(const AgentTypes& types, const config::AgentName& agent,
                                             NamedReviewer named) {
  const AgentType* own = types.find(agent.type);
  const config::ModelVendor* vendor = config::vendor_of_model(agent.model);
  if (own == nullptr || vendor == nullptr) return {agent};
  const bool is_named = named != NamedReviewer::kNothing;
  const auto reviewer = [&](const AgentType& type, const std::string& model) -> config::AgentName {
    if (is_named && (!agent.effort.empty() || config::is_effort_level(type.effort)))
      return {type.name, model, agent.effort};
    return {type.name, model, takes_effort(type) ? "high" : ""};
  };
  std::vector<config::AgentName> all;
  if (!is_named || (named == NamedReviewer::kType && !has_own_models(*own))) {
    const AgentType& type = is_named ? *own : usual_reviewer_type(types, *own, *vendor);
    for (const std::string& model : middle_models(type, agent.model)) all.push_back(reviewer(type, model));
    if (all.empty() || all.back().model != agent.model) all.push_back(reviewer(type, agent.model));
  }
  if (all.empty() || all.back().type != agent.type) all.push_back(reviewer(*own, agent.model));
  return all;
}

}  // namespace ez::orchestration
