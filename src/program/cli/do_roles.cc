#include "cli/do_roles.h"

#include "cli/agent_types_file.h"
#include "cli/local_models.h"
#include "orchestration/agent_types/roles.h"

namespace ez::cli {
namespace {

// Nullopt: the account of `usual` does not serve it.
std::optional<FoundAgent> on_same_account(const FoundAgent& usual, const config::AgentName& other,
                                          const std::string& data) {
  Result<FoundAgent> found = find_agent(other.text(), data, nullptr);
  if (!found.ok() || found->details.empty() || usual.details.empty() || found->details[0] != usual.details[0])
    return std::nullopt;
  const auto models = load_local_models(data);
  if (models.ok() && !models->allow(usual.type, {}, other.model).ok()) return std::nullopt;
  return std::move(*found);
}

}  // namespace

Result<FoundAgent> find_author(const std::string& asked, const std::string& data, Api* server) {
  EZ_ASSIGN(FoundAgent agent, find_agent(asked, data, server));
  EZ_ASSIGN(const orchestration::AgentTypes types, load_usual_agent_types(data));
  const orchestration::AgentType* type = types.find(agent.type);
  if (!types.middle_authors || type == nullptr || agent.used_model.empty() ||
      !config::agent_name(asked).model.empty())
    return agent;
  for (const std::string& model : orchestration::middle_models(*type, agent.used_model)) {
    if (auto found = on_same_account(agent, {agent.type, model, agent.effort}, data))
      return std::move(*found);
  }
  agent.details.emplace_back("note", "`authors: middle` does not apply: this account has no middle model");
  return agent;
}

Result<FoundAgent> expected_reviewer(const std::string& asked, FoundAgent agent, const std::string& data) {
  using enum orchestration::NamedReviewer;
  if (!config::agent_name(asked).model.empty()) return agent;
  if (agent.used_model.empty()) {
    std::erase_if(agent.details, [](const auto& line) { return line.first == "model"; });  // the authors'
    return agent;
  }
  EZ_ASSIGN(const orchestration::AgentTypes types, load_usual_agent_types(data));
  const config::AgentName own{agent.type, agent.used_model, agent.effort};
  for (const auto& reviewer : orchestration::reviewers_for(types, own, asked.empty() ? kNothing : kType)) {
    if (reviewer.text() == own.text()) break;
    if (auto found = on_same_account(agent, reviewer, data)) return std::move(*found);
  }
  return agent;
}

}  // namespace ez::cli
