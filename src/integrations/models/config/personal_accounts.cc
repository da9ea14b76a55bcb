#include "models/config/personal_accounts.h"

#include <unistd.h>

#include <algorithm>
#include <cstring>

#include "base/ascii.h"
#include "base/authorities.h"
#include "models/cloud/token_client.h"
#include "models/config/glob.h"
#include "models/config/ready_made.h"
#include "sandbox/process.h"

namespace ez::models {
namespace {

constexpr std::int64_t kHelperKeyLifeMs = 10 * 60'000;  // renewed after half of it

Result<CloudKey> key_of_helper(const agents::ProcessSpec& spec, const std::string& origin,
                               const TokenClient& client) {
  EZ_ASSIGN(const agents::ProcessOutcome ran, agents::run_process(spec, nullptr, &client.stop()));
  if (ran.stopped) return sign_in_error(origin + " was stopped: " + ran.stopped->message());
  if (!ran.succeeded()) return sign_in_error(origin + " exited with status " + std::to_string(ran.exit_code));
  CloudKey key;
  key.token = strip(ran.out);
  key.is_api_key = true;
  key.expires_ms = system_clock().now_ms() + kHelperKeyLifeMs;
  if (!is_header_word(key.token)) return sign_in_error(origin + " did not print a key and nothing else");
  return key;
}

// It is the person's own command, and gets their environment as it does from their agent.
agents::ProcessSpec helper_process(const personal::Setup& setup, const personal::Variables& variables,
                                   const std::vector<std::string>& names) {
  agents::ProcessSpec spec;
  spec.argv = setup.key.command;
  spec.argv.insert(spec.argv.begin(), "/usr/bin/env");
  for (const std::string& name : names) {
    if (const std::string value = variables(name); !value.empty())
      spec.environment.push_back(name + "=" + value);
  }
  spec.directory = setup.home;
  spec.timeout = std::chrono::minutes(1);
  spec.max_output_bytes = 256 * 1024;
  return spec;
}

bool is_separate_provider(const personal::Setup& setup) {
  const auto serves_it = [&](const ReadyMade& made) {
    return made.provider.name == setup.vendor && matches_any(made.provider.models, setup.model);
  };
  return setup.key.is_other_provider && !setup.key.base_url.empty() && !setup.model.empty() &&
         std::ranges::none_of(ready_made(), serves_it);
}

void use_route_of(const personal::Setup& setup, Provider& provider) {
  if (!setup.proxy.empty()) provider.proxy = setup.proxy;
  // The client trusts that file anyway.
  if (setup.authorities != std::vector{trusted_authorities_file()} && !setup.authorities.empty())
    provider.authorities = std::make_shared<const std::string>(authorities_with(setup.authorities));
  for (const auto& [name, value] : setup.key.headers) {
    if (is_header_word(name) && value.find_first_of("\r\n") == std::string::npos)
      provider.headers.emplace_back(name, value);
  }
  provider.key_origin = setup.key.origin;
  if (setup.key.base_url.empty()) return;
  provider.base_url = setup.key.base_url;
  provider.models.insert(provider.models.end(), setup.models.begin(), setup.models.end());
}

Status check_personal_work(const personal::Setup& setup, std::string_view agent_type,
                           const std::string& repository) {
  if (!setup.key.is_missing || agent_type != personal::name_of(setup.program))
    return personal::check_repository(setup, repository);
  return Error(Code::ModelNotAllowed, setup.problem,
               "Set it where ez starts, or set EZ_PERSONAL_SETUP=off there to send this work to the vendor.");
}

}  // namespace

PersonalAccounts::PersonalAccounts(const LoadOptions& options, const Environment& environment)
    : variables_([&read = options.settings ? options.settings : environment](const std::string& name) {
        return read(name).value_or("");
      }),
      variable_names_(options.variable_names) {
  for (char** entry = environ; options.variable_names.empty() && *entry != nullptr; ++entry)
    variable_names_.emplace_back(*entry, std::strcspn(*entry, "="));
  for (const personal::Program program : personal::kPrograms) {
    setups_.push_back(personal::read_setup(program, variables_));
    // A server takes what is asked for in this way out of its workers' environment.
    for (const std::string& name : setups_.back().key.variables) (void)environment(name);
  }
}

ProviderKey PersonalAccounts::key_of(const personal::Setup& setup, const std::string& provider) const {
  ProviderKey key{provider + "-1", setup.key.secret};
  key.is_bearer = setup.key.is_bearer;
  if (setup.key.secret.empty() && !setup.key.command.empty()) {
    key.credentials = std::make_shared<Credentials>(
        CloudSource{[spec = helper_process(setup, variables_, variable_names_), origin = setup.key.origin](
                        const TokenClient& client) { return key_of_helper(spec, origin, client); }});
  }
  return key;
}

void PersonalAccounts::apply_to(Provider& provider, bool has_own_keys) const {
  const auto setup = std::ranges::find(setups_, provider.name, &personal::Setup::vendor);
  if (setup == setups_.end()) return;
  if (setup->key.is_missing) {
    // Other agents keep the vendor's usual variables.
    const auto without_files = [&](const std::string& name) {
      return name == personal::kSwitchVariable ? "off" : variables_(name);
    };
    use_account_of(personal::read_setup(setup->program, without_files), provider, has_own_keys);
    if (!has_own_keys && provider.key_origin.empty()) provider.key_origin = "your environment";
  } else if (!is_separate_provider(*setup)) {
    use_account_of(*setup, provider, has_own_keys);
  }
  if (!has_own_keys && !setup->is_off && !provider.key_origin.empty())
    provider.check_work = std::bind_front(check_personal_work, *setup);
}

void PersonalAccounts::use_account_of(const personal::Setup& setup, Provider& provider,
                                      bool has_own_keys) const {
  if (!setup.problem.empty()) {
    if (!has_own_keys) provider.keys.clear();  // they may be those of an address that is not known
    return;
  }
  const personal::Key& key = setup.key;
  if (key.origin.empty()) return;
  const bool has_it = std::ranges::any_of(
      provider.keys, [&](const ProviderKey& own) { return own.secret.value() == key.secret; });
  if (!has_it && has_own_keys) return;
  // A key that ez was started with wins, unless calls have to go elsewhere.
  const bool is_overridden = !has_it && !provider.keys.empty() && key.base_url.empty();
  if (!is_overridden && (!has_it || key.is_bearer)) provider.keys = {key_of(setup, provider.name)};
  use_route_of(setup, provider);
  if (is_overridden) provider.key_origin = "your environment";
}

std::vector<Provider> PersonalAccounts::other_providers() const {
  std::vector<Provider> providers;
  for (const personal::Setup& setup : setups_) {
    if (!is_separate_provider(setup) || !setup.problem.empty()) continue;
    Provider& provider = providers.emplace_back();
    provider.name = personal::name_of(setup.program);
    provider.dialects = {Dialect::kOpenAiResponses};
    provider.keys = {key_of(setup, provider.name)};
    use_route_of(setup, provider);
  }
  return providers;
}

}  // namespace ez::models
