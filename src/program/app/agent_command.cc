#include "app/agent_command.h"

#include <filesystem>

namespace ez::app {

std::vector<std::string> named_agent_command(const std::string& url, const config::ServeOptions& options,
                                             const std::string& name) {
  std::vector<std::string> argv{options.program,
                                "agent",
                                "--data",
                                options.data,
                                "--server",
                                url,
                                "--token-file",
                                options.data + "/token",
                                "--name",
                                name,  // always the same: after a crash its old leases end at once
                                "--workspaces",
                                options.data + "/workspaces",
                                "--log-level",
                                options.log_level};
  if (options.agents >= 0) argv.insert(argv.end(), {"--capacity", std::to_string(options.agents)});
  if (options.report_fd >= 0 && options.node_name.empty()) argv.emplace_back("--personal");
  const auto add_list = [&argv](const std::string& option, const std::vector<std::string>& values) {
    std::string list;
    for (const std::string& value : values) list += (list.empty() ? "" : ",") + value;
    if (!values.empty()) argv.insert(argv.end(), {option, list});
  };
  add_list("--capabilities", options.capabilities);
  add_list("--type", options.agent_types);
  add_list("--show", options.shown);
  if (!options.security_file.empty()) argv.insert(argv.end(), {"--security", options.security_file});
  if (options.tls) argv.insert(argv.end(), {"--ca-file", options.data + "/tls/ca.pem"});
  std::error_code failed;
  if (const std::string file = options.data + "/agents.yaml"; std::filesystem::exists(file, failed))
    argv.insert(argv.end(), {"--agents-file", file});
  return argv;
}

std::vector<std::string> agent_command(const config::ServeOptions& options, const std::string& url) {
  return named_agent_command(url, options,
                             options.node_name.empty() ? "local" : "local-" + options.node_name);
}

}  // namespace ez::app
