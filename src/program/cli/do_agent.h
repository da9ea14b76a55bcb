// Which agent a person has: a command-line agent with its sign-in or a key, or a key for the built-in one.
#pragma once

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "base/result.h"
#include "cli/api_port.h"
#include "orchestration/agent_types/agent_types.h"

namespace ez::cli {

struct FoundAgent {
  std::string type;
  std::string model;    // empty: the type's
  std::string program;  // empty: it is the built-in agent
  std::string text;     // "claude-code-subscription (/usr/bin/claude, with your sign-in)"
  // Lines for people, each with its title: account, model, price.
  std::vector<std::pair<std::string, std::string>> details{};
  std::string effort{};      // empty: the type's
  std::string used_model{};  // also if it is the type's; empty: only the worker knows it
};

// Which types may be found without being named.
using AgentFilter = std::function<bool(const orchestration::AgentType&)>;

// `asked`: config/agent_name.h; empty: the first that works, the person's own types before the built-in
// ones. `server`: one that runs already, whose workers then decide; may be null. AGENT_TYPE_UNKNOWN,
// AGENT_PROGRAM_MISSING with all that was looked for, and the errors of agents.yaml and models.yaml.
// Subscriptions count only if they serve the caller, or issues.
[[nodiscard]] Result<FoundAgent> find_agent(const std::string& asked, const std::string& data, Api* server,
                                            bool for_issues = false, const AgentFilter& fits = {});
// The same on this machine, among those types. `has_key` is asked with the name of a model.
[[nodiscard]] Result<FoundAgent> find_local_agent(const std::string& asked, orchestration::AgentTypes types,
                                                  std::function<bool(const std::string&)> has_key);

// Before a run without a server: renews the agent's sign-in if that is due. SIGN_IN_MISSING.
[[nodiscard]] Status prepare_sign_in(const FoundAgent& agent, const std::string& data);

}  // namespace ez::cli
