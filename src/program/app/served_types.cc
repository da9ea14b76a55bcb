#include "app/served_types.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>

#include "base/fields.h"
#include "cli/agent_types_file.h"
#include "cli/local_models.h"
#include "config/sandbox_choice.h"
#include "runners/programs/agent_sign_in.h"
#include "runners/programs/cli_runner.h"
#include "runners/programs/personal_account.h"
#include "sandbox/sandbox.h"
#include "serving/private_files.h"

namespace ez::app {

Status check_own_worker(const config::ServeOptions& options) {
  EZ_TRY(
      agents::Sandbox({"", options.shown, options.data, serving::private_files_of(options)}).check_shown());
  if (options.agents == 0) return {};
  if (config::uses_landlock()) EZ_TRY(agents::Sandbox().probe());
  EZ_ASSIGN(const orchestration::AgentTypes types, cli::load_usual_agent_types(options.data));
  for (const std::string& type : options.agent_types) {
    if (type != "exec" && type != config::kTypesThatWork && types.find(type) == nullptr) {
      return Error(Code::AgentTypeUnknown, "--agent-types: no agent type is named " + type,
                   "`ez agent --list-types` shows the types that there are; agents.yaml adds others.");
    }
  }
  // As the server reads them when the worker registers.
  const Value::List all(options.capabilities.begin(), options.capabilities.end());
  const Value registration(Value::Map{{"--capabilities", all}});
  Fields fields(registration);
  (void)fields.lines("--capabilities", 64, 63);
  const Status fit = fields.done();
  return fit.ok() ? fit : Error(Code::InvalidArgument, fit.error().message());
}

Result<std::vector<std::string>> served_types(const config::ServeOptions& options,
                                              const models::ModelsConfig& models) {
  std::vector<std::string> out;
  const auto add = [&out](const std::string& type) {
    if (std::find(out.begin(), out.end(), type) == out.end()) out.push_back(type);
  };
  const auto automatic =
      std::find(options.agent_types.begin(), options.agent_types.end(), config::kTypesThatWork);
  if (automatic == options.agent_types.end()) {
    std::ranges::for_each(options.agent_types, add);
    return out;
  }
  add("exec");
  EZ_ASSIGN(const orchestration::AgentTypes types, cli::load_usual_agent_types(options.data));
  const agents::Sandbox sandbox(agents::Sandbox::Options{"", options.shown, "", {}, true});
  const char* home = std::getenv("HOME");  // NOLINT(concurrency-mt-unsafe): nobody sets it
  const auto signed_in = [&](const orchestration::AgentType& type) {
    return type.cli.sign_in.empty() || agents::find_agent_sign_in(type, home == nullptr ? "" : home).ok();
  };
  for (const orchestration::AgentType& type : types.types) {
    const bool works =
        type.runner == "cli"
            ? agents::find_cli_program(type, sandbox).ok() && signed_in(type) && agents::fits_account(type)
            : std::any_of(type.models.begin(), type.models.end(),
                          [&](const std::string& model) { return models.resolve(model).ok(); });
    if (works) add(type.name);
  }
  for (const std::string& type : options.agent_types) {
    if (type != config::kTypesThatWork) add(type);
  }
  return out;
}

Result<std::vector<std::string>> types_served_here(const config::ServeOptions& options) {
  EZ_TRY(check_own_worker(options));
  EZ_ASSIGN(const models::ModelsConfig models, cli::load_local_models(options.data));
  return served_types(options, models);
}

}  // namespace ez::app
