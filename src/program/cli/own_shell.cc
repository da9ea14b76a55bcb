#include "cli/own_shell.h"

#include "base/utf8.h"
#include "cli/server_file.h"

extern char** environ;  // NOLINT(readability-redundant-declaration): macOS declares it nowhere

namespace ez::cli {

void use_own_shell(Api& api, const config::Endpoint& endpoint, const Ports& ports, const WorkerNeeds& needs) {
  if (!ports.served_types || !endpoint.token.empty() || endpoint.token_file != endpoint.data + "/token")
    return;
  const ServerFile server = [&] {
    const auto found = find_server(endpoint.data);
    return found.ok() ? found->value_or(ServerFile()) : ServerFile();
  }();
  if (server.shell_key.empty() || server.url != endpoint.url) return;
  config::ServeOptions options;
  options.data = endpoint.data;
  options.agent_types = needs.agent_types;
  options.agent_types.emplace_back(config::kTypesThatWork);
  options.shown = needs.shown;
  api.describe_shell([options, key = server.shell_key, served = ports.served_types]() -> Result<Value> {
    EZ_ASSIGN(const std::vector<std::string> types, served(options));
    Value::List entries;
    for (char** entry = environ; *entry != nullptr; ++entry) {
      if (is_utf8(*entry)) entries.emplace_back(std::string(*entry));
    }
    return Value(Value::Map{{"key", key},
                            {"environment", std::move(entries)},
                            {"agent_types", Value::List(types.begin(), types.end())},
                            {"show", Value::List(options.shown.begin(), options.shown.end())}});
  });
}

}  // namespace ez::cli
