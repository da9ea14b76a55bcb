#include "serving/model_gateway.h"

#include <cstdlib>
#include <set>

#include "base/clock.h"
#include "base/environment_text.h"
#include "base/random.h"
#include "http/gate.h"
#include "http/proxy.h"
#include "models/config/models_source.h"
#include "models/ratings.h"
#include "personal/setup.h"
#include "sandbox/known_secrets.h"
#include "security/token_file.h"
#include "telemetry/log.h"

namespace ez::serving {
namespace {

// Its workers inherit these variables.
void settle_personal_setup(const config::ServeOptions& options) {
  const bool is_port = options.listen.find(':') == std::string::npos;
  const auto own = http::called_host((is_port ? "http://localhost:" : "http://") + options.listen);
  // A server for others does not spend the stored keys of whoever started it.
  if (!own.ok() || !http::is_loopback_name(own->name) || !options.cluster_url.empty() ||
      !options.public_url.empty())
    ::setenv(personal::kSwitchVariable, "off", 0);
  // The shell may be set up as a client of this very gateway.
  for (const char* name : {"ANTHROPIC_BASE_URL", "OPENAI_BASE_URL", "GOOGLE_GEMINI_BASE_URL"}) {
    const auto named = http::called_host(environment_text(name));
    if (named.ok() && http::is_loopback_name(named->name) &&
        (":" + options.listen).ends_with(":" + named->port))
      ::unsetenv(name);
  }
  if (const std::string programs = personal::programs_on_keys(environment_text); !programs.empty())
    ::setenv(personal::kOnKeysVariable, programs.c_str(), 1);
}

// `taken` gets the variables that hold keys.
Result<models::ModelsConfig> read_models_config(const config::ServeOptions& options,
                                                const models::Environment& variables,
                                                std::vector<std::string> names,
                                                std::set<std::string>& taken) {
  EZ_ASSIGN(const models::ModelsSource source, models::read_models_source(options.models_file, options.data));
  for (std::string& name : models::key_variables(models::ready_made_key_names()))
    taken.insert(std::move(name));
  const auto environment = [&](const std::string& name) {
    taken.insert(name);
    return variables(name);
  };
  models::LoadOptions load;
  load.folder = source.folder;
  load.data = options.data;
  load.cassette_file = options.cassette_file;
  load.cassette_mode = options.cassette_mode;
  load.settings = variables;
  load.variable_names = std::move(names);
  return models::load_models(source.text, load, environment);
}

// For workers, which keep these keys out of what they lend to sandboxes.
std::string key_fingerprints(const models::ModelsConfig& config, const models::Environment& variables,
                             const std::set<std::string>& taken) {
  agents::KnownSecrets keys;
  keys.add_fingerprints(environment_text(agents::kFingerprintsVariable));
  for (const std::string& name : taken) keys.add(variables(name).value_or(""));
  for (const models::Provider& provider : config.providers) {
    for (const models::ProviderKey& key : provider.keys) keys.add(key.secret.value());
  }
  return keys.fingerprints();
}

}  // namespace

Result<models::ModelsConfig> take_models_config(const config::ServeOptions& options,
                                                std::map<std::string, std::string>& variables) {
  const auto given = [variables](const std::string& name) {
    return variables.contains(name) ? std::optional(variables.at(name)) : std::nullopt;
  };
  std::set<std::string> taken;
  std::vector<std::string> names;
  for (const auto& [name, value] : variables) names.push_back(name);
  EZ_ASSIGN(models::ModelsConfig config, read_models_config(options, given, std::move(names), taken));
  variables[personal::kOnKeysVariable] =
      personal::programs_on_keys([&](const std::string& name) { return given(name).value_or(""); });
  variables[agents::kFingerprintsVariable] = key_fingerprints(config, given, taken);
  for (const std::string& name : taken) variables.erase(name);
  return config;
}

Result<models::ModelsConfig> take_models_config(const config::ServeOptions& options) {
  settle_personal_setup(options);
  const auto own = [](const std::string& name) -> std::optional<std::string> {
    const char* value = std::getenv(name.c_str());
    return value == nullptr ? std::nullopt : std::optional<std::string>(value);
  };
  std::set<std::string> taken;
  EZ_ASSIGN(models::ModelsConfig config, read_models_config(options, own, {}, taken));
  EZ_TRY(models::Ratings::load(options.data));  // read again whenever a worker registers
  // A member of a cluster lends no checkout, and its other threads are reading the environment.
  if (options.cluster_url.empty())
    ::setenv(agents::kFingerprintsVariable, key_fingerprints(config, own, taken).c_str(), 1);
  for (const std::string& name : taken) ::unsetenv(name.c_str());
  return config;
}

Result<std::unique_ptr<ModelGateway>> ModelGateway::start(const config::ServeOptions& options,
                                                          engine::Engine& engine,
                                                          secrets::GatewayKeys& generated,
                                                          telemetry::Registry& metrics,
                                                          const api::Shells* shells) {
  models::GatewayOptions settings;
  EZ_ASSIGN(settings.config, take_models_config(options));
  settings.http.user_agent = "ez/" + options.version;
  EZ_ASSIGN(std::string secret, security::load_or_create_token(options.data + "/gateway.secret"));

  std::unique_ptr<ModelGateway> made(new ModelGateway(engine, generated, shells));
  made->keys_ = std::make_shared<const security::LeaseKeys>(std::move(secret));
  std::string providers;
  for (const models::Provider& provider : settings.config.providers) {
    if (!providers.empty()) providers += ", ";
    providers += provider.name + " (" + std::to_string(provider.keys.size()) +
                 (provider.keys.size() == 1 ? " key)" : " keys)");
  }
  EZ_ASSIGN(made->gateway_,
            models::Gateway::start(std::move(settings), made->bank_, system_clock(), system_random(), metrics,
                                   &telemetry::process_logger().redactor()));
  EZ_LOG(kInfo, "models", "gateway ready", {"providers", providers.empty() ? "none" : providers});
  models::Ledger* ledger = &made->gateway_->ledger();
  engine.on_lease_over([ledger](Fence fence) { ledger->close(fence); });
  made->collect(metrics);
  return made;
}

void ModelGateway::collect(telemetry::Registry& metrics) {
  using telemetry::CollectKind;
  collected_.push_back(metrics.collect("ez_model_key_calls", "Calls under way by key.", CollectKind::kGauge,
                                       {"provider", "key"}, [this](telemetry::Samples& out) {
                                         for (const auto& provider : gateway_->figures()) {
                                           for (const auto& key : provider.keys)
                                             out.add({provider.name, key.label}, key.calls);
                                         }
                                       }));
  collected_.push_back(metrics.collect(
      "ez_model_key_available", "Whether a key may be used now: not resting and its breaker closed.",
      CollectKind::kGauge, {"provider", "key"}, [this](telemetry::Samples& out) {
        for (const auto& provider : gateway_->figures()) {
          for (const auto& key : provider.keys) {
            out.add({provider.name, key.label}, !provider.open && !key.open && !key.resting ? 1 : 0);
          }
        }
      }));
}

}  // namespace ez::serving
