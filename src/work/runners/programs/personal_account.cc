#include "runners/programs/personal_account.h"

#include "http/proxy.h"
#include "runners/programs/model_probe.h"

namespace ez::agents {
namespace {

bool is_loopback_url(const std::string& url) {
  const auto host = http::called_host(url);
  return host.ok() && http::is_exempt_from_proxy(*host, "localhost,127.0.0.0/8,::1");
}

}  // namespace

std::optional<personal::Setup> personal_setup_of(const orchestration::AgentType& type) {
  if (type.runner != "cli" || type.cli.acp || orchestration::builtin_agent_types().find(type.name) == nullptr)
    return std::nullopt;
  for (const personal::Program program : personal::kPrograms) {
    if (("/" + type.cli.command[0]).ends_with("/" + personal::name_of(program)))
      return personal::read_setup(program);
  }
  return std::nullopt;
}

Status check_subscription(const personal::Setup& setup) {
  const std::string program = personal::name_of(setup.program);
  if (!setup.sign_in.why_none.empty())
    return Error(Code::SignInMissing, "nobody is signed in to " + program + ": " + setup.sign_in.why_none);
  if (!setup.problem.empty() && !setup.excludes_sign_in) return Error(Code::SignInMissing, setup.problem);
  const std::string& url = setup.sign_in.base_url;
  if (url.empty() || (url.starts_with("https://") && !is_loopback_url(url))) return {};
  return Error(Code::SignInMissing,
               "tasks on a sign-in reach only other machines, by https, and the base URL of " + program +
                   " is not one; use an API key with it");
}

bool fits_account(const orchestration::AgentType& type) {
  const auto setup = type.cli.sign_in.empty() ? std::nullopt : personal_setup_of(type);
  return !setup || (!setup->excludes_sign_in && check_subscription(*setup).ok());
}

bool takes_setup(const orchestration::AgentType& type, const personal::Setup& setup,
                 const std::string& server_url) {
  return !type.cli.sign_in.empty() || (!setup.is_off && is_loopback_url(server_url));
}

bool takes_model(const orchestration::AgentType& type, const personal::Setup& setup) {
  return !setup.is_off && (type.cli.sign_in.empty() || !setup.excludes_sign_in) &&
         type.models == orchestration::builtin_agent_types().find(type.name)->models;
}

std::string personal_model(const orchestration::AgentType& type, const personal::Setup& setup,
                           const Sandbox& sandbox) {
  // What a workflow costs on a key does not change with an update of the program.
  if (!takes_model(type, setup) || (type.cli.sign_in.empty() && setup.model.empty())) return "";
  return model_of_program(type, setup, sandbox);
}

std::vector<std::string> offered_models(const orchestration::AgentType& type, const Sandbox& sandbox,
                                        const std::string& server_url) {
  const auto setup = personal_setup_of(type);
  const std::string own =
      setup && takes_setup(type, *setup, server_url) ? personal_model(type, *setup, sandbox) : "";
  return own.empty() ? type.models : std::vector{own};
}

}  // namespace ez::agents
