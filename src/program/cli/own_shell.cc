#include "cli/own_shell.h"

#include <mutex>

#include "base/utf8.h"
#include "cli/server_file.h"
#include "config/sandbox_choice.h"

extern char** environ;  // NOLINT(readability-redundant-declaration): macOS declares it nowhere

namespace ez::cli {

void use_own_shell(Api& api, const config::Endpoint& endpoint, const Ports& ports, const WorkerNeeds& needs,
                   std::ostream& err) {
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
  api.describe_shell([&err, options, key = server.shell_key, served = ports.served_types]() -> Result<Value> {
    EZ_ASSIGN(const std::vector<std::string> types, served(options));
    static std::once_flag said;
    if (config::uses_landlock())
      std::call_once(said, [&err] { err << "Sandbox: " << config::kLandlockNotice << ".\n"; });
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
