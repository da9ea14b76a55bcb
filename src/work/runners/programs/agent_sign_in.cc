#include "runners/programs/agent_sign_in.h"

#include <unistd.h>

#include <algorithm>
#include <cstdlib>

#include "runners/programs/cli_program.h"
#include "runners/sign_in/renewal.h"

namespace ez::agents {

Result<AgentSignIn> find_agent_sign_in(const orchestration::AgentType& type, const std::string& home) {
  AgentSignIn found;
  std::string wanted;
  for (const std::string& entry : type.cli.sign_in) {
    wanted += (wanted.empty() ? "" : " or ") + (entry[0] == '$' ? entry : "~/" + entry);
    if (entry[0] != '$') continue;
    const char* value = std::getenv(entry.c_str() + 1);  // NOLINT(concurrency-mt-unsafe): nobody sets it
    if (value != nullptr && *value != '\0') found.variables.emplace_back(entry.substr(1), value);
  }
  const std::string& program = type.cli.command[0];
  Error missing(Code::SignInMissing, "nobody is signed in to " + program + ": there is no " + wanted +
                                         ". Start `" + program + "` once and sign in");
  for (const std::string& entry : type.cli.sign_in) {
    if (entry[0] == '$') continue;
    SignInFile file = SignInFile::at(entry, home);
    const auto replaces_it = [&](const auto& set) { return set.first == file.vendor->token_variable; };
    if (file.vendor != nullptr && std::ranges::any_of(found.variables, replaces_it)) continue;
    const auto state = file.read();
    if (file.vendor == nullptr ? ::access(file.path.c_str(), R_OK | W_OK) == 0 : state.ok()) {
      found.files.push_back(std::move(file));
    } else if (file.vendor != nullptr) {
      missing = state.error();
    }
  }
  if (found.files.empty() && found.variables.empty()) return missing;
  return found;
}

const SignInVendor* sign_in_vendor_of(const orchestration::AgentType& type) {
  for (const std::string& entry : type.cli.sign_in) {
    if (const SignInVendor* vendor = sign_in_vendor(entry)) return vendor;
  }
  return nullptr;
}

std::string renewal_search_path(const orchestration::AgentType& type, const std::vector<std::string>& shown) {
  const std::string& program = type.cli.command[0];
  const char* path = std::getenv("PATH");  // NOLINT(concurrency-mt-unsafe): nobody sets it
  return (program.starts_with('/') ? program.substr(0, program.rfind('/')) + ":" : "") +
         cli_search_path(shown, path == nullptr ? "/usr/local/bin:/usr/bin" : path);
}

Status prepare_agent_sign_in(const orchestration::AgentType& type, const std::string& home) {
  if (type.cli.sign_in.empty()) return {};
  EZ_ASSIGN(const AgentSignIn found, find_agent_sign_in(type, home));
  const Cancellation never;
  for (const SignInFile& file : found.files) {
    if (file.vendor != nullptr) EZ_TRY(fresh_sign_in(file, renewal_search_path(type, {}), never));
  }
  return {};
}

}  // namespace ez::agents
