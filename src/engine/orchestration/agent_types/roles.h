// Which model each role gets (ADR 295). Pure.
#pragma once

#include "config/agent_name.h"
#include "orchestration/agent_types/agent_types.h"

namespace ez::orchestration {

// Empty for the built-in agent.
[[nodiscard]] std::string_view program_of(const AgentType& type);
[[nodiscard]] bool takes_effort(const AgentType& type);

// The middle models that the type can use in place of `model`, the preferred one first. Empty where the
// catalogue does not know its vendor.
[[nodiscard]] std::vector<std::string> middle_models(const AgentType& type, const std::string& model);

// The same for the batches of `ez do --each`. A type with its own list of models gets no others.
[[nodiscard]] std::vector<std::string> batch_models(const AgentType& type, const std::string& model);

// What a person has said about the reviewer.
enum class NamedReviewer { kNothing, kType, kModel };

// Who reviews, the preferred one first. `agent` is the named reviewer or else the author, with the model that
// it would use. The last one is always of that type and model, for an account that lacks the others.
[[nodiscard]] std::vector<config::AgentName> reviewers_for(const AgentTypes& types,
                                                           const config::AgentName& agent,
                                                           NamedReviewer named);

}  // namespace ez::orchestration
