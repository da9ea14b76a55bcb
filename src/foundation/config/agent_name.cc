#include "config/agent_name.h"

#include "config/model_catalogue.h"

namespace ez::config {

std::string AgentName::text() const { return model_field().empty() ? type : type + "/" + model_field(); }

std::string AgentName::model_field() const { return effort.empty() ? model : model + "/" + effort; }

AgentName agent_name(std::string_view text) {
  const std::size_t slash = text.find('/');
  return agent_name(text.substr(0, slash), slash == text.npos ? "" : text.substr(slash + 1));
}

AgentName agent_name(std::string_view type, std::string_view model_field) {
  const std::size_t slash = model_field.rfind('/');
  if (slash == model_field.npos || !is_effort_level(model_field.substr(slash + 1)))
    return {std::string(type), std::string(model_field), ""};
  return {std::string(type), std::string(model_field.substr(0, slash)),
          std::string(model_field.substr(slash + 1))};
}

bool is_effort_level(std::string_view text) {
  return text == "low" || text == "medium" || text == "high" || text == "xhigh" || text == "max";
}

std::string effort_problem(const AgentName& agent) {
  const std::size_t slash = agent.model.rfind('/');
  if (slash == std::string::npos || vendor_of_model(agent.model) != nullptr) return "";
  const std::string before = agent.model.substr(0, slash);
  // A provider may be named like a family: "gpt".
  const bool follows_model = before.find('-') != std::string::npos && vendor_of_model(before) != nullptr;
  return before.empty() || follows_model ? "the effort after a model must be low, medium, high, xhigh or max"
                                         : "";
}

}  // namespace ez::config
