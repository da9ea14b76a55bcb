// The account, host and model that an agent will use in a run on this machine.
#pragma once

#include <optional>

#include "cli/do_agent.h"
#include "models/config/config.h"
#include "personal/setup.h"

namespace ez::cli {

// The model that the program would use in the person's terminal here. Empty: the type's holds.
[[nodiscard]] std::string model_in_terminal(const orchestration::AgentType& type,
                                            const personal::Setup& setup);

// Each fills `found.details`.
void describe_sign_in(const orchestration::AgentType& type, const personal::Setup& setup,
                      const std::string& model, FoundAgent& found);
void describe_key(const models::ModelsConfig& config, const std::optional<personal::Setup>& setup,
                  const std::string& model, FoundAgent& found);
// `workers`: the items of GET /v1/agents.
void describe_workers(const Value::List& workers, FoundAgent& found);

}  // namespace ez::cli
