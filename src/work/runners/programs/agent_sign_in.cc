#include "runners/programs/agent_sign_in.h"

#include <unistd.h>

#include <cstdlib>

#include "base/json.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxSignInFile = 1024 * 1024;
constexpr std::size_t kLeastSecret = 20;  // shorter values are names, not tokens
constexpr std::size_t kMaxSecrets = 100;

void collect_secrets(const Value& value, std::vector<std::string>& out) {
  if (out.size() >= kMaxSecrets) return;
  if (value.is_string()) {
    const std::string& text = value.as_string();
    if (text.size() >= kLeastSecret && text.find_first_of(" /") == std::string::npos) out.push_back(text);
  } else if (value.is_map()) {
    for (const auto& [name, inner] : value.as_map()) collect_secrets(inner, out);
  } else if (value.is_list()) {
    for (const Value& inner : value.as_list()) collect_secrets(inner, out);
  }
}

}  // namespace

Result<AgentSignIn> find_agent_sign_in(const orchestration::AgentType& type, const std::string& home) {
  AgentSignIn found;
  std::string wanted;
  for (const std::string& entry : type.cli.sign_in) {
    wanted += (wanted.empty() ? "" : " or ") + (entry[0] == '$' ? entry : "~/" + entry);
    if (entry[0] == '$') {
      const char* value = std::getenv(entry.c_str() + 1);  // NOLINT(concurrency-mt-unsafe): nobody sets it
      if (value == nullptr || *value == '\0') continue;
      found.variables.emplace_back(entry.substr(1), value);
      found.secrets.emplace_back(value);
      continue;
    }
    const std::string path = home + "/" + entry;
    if (home.empty() || ::access(path.c_str(), R_OK | W_OK) != 0) continue;
    found.mounts.push_back({path, "/home/ez/" + entry, true});
    const auto text = read_file(path, kMaxSignInFile);
    const auto json = text.ok() ? parse_json(*text) : Result<Value>(text.error());
    if (json.ok()) collect_secrets(*json, found.secrets);
  }
  if (found.mounts.empty() && found.variables.empty()) {
    return Error(Code::SignInMissing, "nobody is signed in at " + type.cli.command[0] +
                                          " on this worker: there is no " + wanted + ". Start " +
                                          type.cli.command[0] + " there once and sign in");
  }
  return found;
}

}  // namespace ez::agents
