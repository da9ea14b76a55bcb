#include "app/served_types.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>

#include "agents/programs/agent_sign_in.h"
#include "agents/programs/cli_runner.h"
#include "agents/sandbox/sandbox.h"
#include "cli/agent_types_file.h"

namespace ez::app {

Result<orchestration::AgentTypes> server_agent_types(const std::string& data) {
  std::error_code failed;
  const std::string file = data + "/agents.yaml";
  return cli::load_agent_types(std::filesystem::exists(file, failed) ? file : "");
}

Result<std::vector<std::string>> served_types(const cli::ServeOptions& options,
                                              const models::ModelsConfig& models) {
  std::vector<std::string> out;
  const auto add = [&out](const std::string& type) {
    if (std::find(out.begin(), out.end(), type) == out.end()) out.push_back(type);
  };
  const auto automatic =
      std::find(options.agent_types.begin(), options.agent_types.end(), cli::kTypesThatWork);
  if (automatic == options.agent_types.end()) return options.agent_types;
  add("exec");
  EZ_ASSIGN(const orchestration::AgentTypes types, server_agent_types(options.data));
  const agents::Sandbox sandbox(agents::Sandbox::Options{"", options.shown});
  const char* home = std::getenv("HOME");  // NOLINT(concurrency-mt-unsafe): nobody sets it
  const auto signed_in = [&](const orchestration::AgentType& type) {
    return type.cli.sign_in.empty() || agents::find_agent_sign_in(type, home == nullptr ? "" : home).ok();
  };
  for (const orchestration::AgentType& type : types.types) {
    const bool works =
        type.runner == "cli"
            ? agents::find_cli_program(type, sandbox).ok() && signed_in(type)
            : std::any_of(type.models.begin(), type.models.end(),
                          [&](const std::string& model) { return models.resolve(model).ok(); });
    if (works) add(type.name);
  }
  for (const std::string& type : options.agent_types) {
    if (type != cli::kTypesThatWork) add(type);
  }
  return out;
}

}  // namespace ez::app
