// The sign-in of a person at a command-line agent's vendor (`sign_in` of an agent type): variables of the
// worker, and files of its user (runners/sign_in). None of it is sent to the server.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "base/result.h"
#include "orchestration/agent_types/agent_types.h"
#include "runners/sign_in/sign_in_file.h"

namespace ez::agents {

struct AgentSignIn {
  std::vector<SignInFile> files;
  std::vector<std::pair<std::string, std::string>> variables;
};

// What there is of type.cli.sign_in; starts no program. `home`: of the worker's user. SIGN_IN_MISSING, with
// the command that fixes it, when there is nothing.
[[nodiscard]] Result<AgentSignIn> find_agent_sign_in(const orchestration::AgentType& type,
                                                     const std::string& home);

// The vendor of the type's sign-in file; may be null.
[[nodiscard]] const SignInVendor* sign_in_vendor_of(const orchestration::AgentType& type);

// Where a renewal looks for the vendor's program. `shown`: the folders of --show.
[[nodiscard]] std::string renewal_search_path(const orchestration::AgentType& type,
                                              const std::vector<std::string>& shown);

// Renews what is due, so that no run is started on a sign-in that has ended. SIGN_IN_MISSING.
[[nodiscard]] Status prepare_agent_sign_in(const orchestration::AgentType& type, const std::string& home);

}  // namespace ez::agents
