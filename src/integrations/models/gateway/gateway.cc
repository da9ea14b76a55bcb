#include "models/gateway/gateway.h"

#include <algorithm>
#include <set>
#include <utility>

#include "models/cloud/credentials.h"
#include "models/config/glob.h"
#include "models/dialect/listing.h"
#include "models/dialect/provider_error.h"
#include "models/gateway/call.h"
#include "models/gateway/core.h"
#include "telemetry/redact.h"

namespace ez::models {
namespace {

constexpr std::size_t kMaxListed = 2'000;

}  // namespace

ProviderSet::ProviderSet(ModelsConfig given, telemetry::Redactor* redactor) : config(std::move(given)) {
  for (const Provider& provider : config.providers) {
    pools.emplace(provider.name, std::make_unique<KeyPool>(provider));
    if (redactor == nullptr) continue;
    for (const ProviderKey& key : provider.keys) (void)redactor->add_secret(key.secret.value());
  }
}

std::shared_ptr<const ProviderSet> Gateway::Core::providers_of(std::string_view agent) {
  const std::lock_guard lock(workers_mutex);
  const auto found = of_workers.find(agent.substr(0, agent.find('-')));
  return found == of_workers.end() ? own : found->second;
}

Gateway::Gateway(std::unique_ptr<Core> core) : core_(std::move(core)) {}
Gateway::~Gateway() { stop(); }

Result<std::unique_ptr<Gateway>> Gateway::start(GatewayOptions options, Bank& bank, Clock& clock,
                                                Random& random, telemetry::Registry& metrics,
                                                telemetry::Redactor* redactor) {
  EZ_ASSIGN(auto http, http::StreamClient::start(options.http));
  auto core = std::make_unique<Core>(std::move(options), bank, clock, random, metrics, redactor);
  if (core->own->config.cassette_mode != CassetteMode::kOff) {
    EZ_ASSIGN(core->cassette,
              CassetteFile::open(core->own->config.cassette_file, core->own->config.cassette_mode));
  }
  core->http = std::move(http);
  return std::unique_ptr<Gateway>(new Gateway(std::move(core)));
}

Ledger& Gateway::ledger() { return core_->ledger; }
const ModelsConfig& Gateway::config() const { return core_->own->config; }

void Gateway::set_config_of(const std::string& worker, ModelsConfig config) {
  auto providers = std::make_shared<ProviderSet>(std::move(config), core_->redactor);
  const std::lock_guard lock(core_->workers_mutex);
  core_->of_workers[worker] = std::move(providers);
}

std::shared_ptr<const ModelsConfig> Gateway::config_of(std::string_view agent) const {
  const auto providers = core_->providers_of(agent);
  return {providers, &providers->config};
}

std::shared_ptr<CallHandle> Gateway::start(CallRequest request, std::shared_ptr<CallClient> client) {
  auto call = std::make_shared<Call>(*core_, std::move(request), std::move(client));
  call->begin();
  return call;
}

ProviderError Gateway::error_of(const Error& error) {
  ProviderError out = from_error(error);
  // The key of a task whose lease is over is no key any more.
  if (error.code() == Code::LeaseStale) out.kind = ErrorKind::kAuthentication;
  if (error.code() == Code::ModelNotAllowed) out.kind = ErrorKind::kPermission;
  return out;
}

void Gateway::refuse(Endpoint endpoint, const Error& error, CallClient& client) {
  RenderedError rendered = render_error(dialect_of(endpoint), error_of(error));
  client.answer(rendered.status, std::move(rendered.headers), std::move(rendered.body));
}

std::string Gateway::list_models(const Account& account) const {
  const auto of_agent = config_of(account.info.shell);
  const ModelsConfig& config = *of_agent;
  std::vector<ListedModel> models;
  std::set<std::string> seen;
  const auto add = [&](const std::string& id, const std::string& owner) {
    if (models.size() >= kMaxListed || id.find('*') != std::string::npos) return;
    if (!config.allow(account.info.agent_type, account.info.models, id).ok()) return;
    if (!account.info.provider.empty() && account.info.provider != owner) return;
    if (seen.insert(id).second) models.push_back({id, owner, id, 0});
  };
  for (const ModelName& name : config.names) add(name.name, name.targets.front().provider);
  for (const Price& price : config.prices_now()->all()) {
    const Provider* provider = config.find(price.provider);
    if (provider == nullptr) continue;
    add(matches_any(provider->models, price.model) ? price.model : price.provider + "/" + price.model,
        price.provider);
  }
  for (const Provider& provider : config.providers) {
    for (const std::string& model : provider.models) add(model, provider.name);
  }
  return render_models(models);
}

std::vector<Gateway::ProviderFigures> Gateway::figures() const {
  std::vector<ProviderFigures> out;
  const std::int64_t now_ms = core_->clock.now_ms();
  for (const Provider& provider : core_->own->config.providers) {
    const KeyPool& pool = *core_->own->pools.at(provider.name);
    out.push_back({provider.name, pool.provider_open(now_ms), pool.figures(now_ms)});
  }
  return out;
}

std::vector<ModelNote> Gateway::check(const std::vector<std::string>& models) const {
  return check_models(core_->own->config, *core_->http, models, core_->clock.now_ms());
}

void Gateway::stop() {
  if (core_->stopped.exchange(true)) return;
  for (const Provider& provider : core_->own->config.providers) {
    for (const ProviderKey& key : provider.keys) {
      if (key.credentials) key.credentials->stop();
    }
  }
  core_->http->stop();
  for (const auto& [pool, queue] : std::exchange(core_->budget_queues, {})) {
    for (std::size_t i = 1; i < queue.size(); ++i) queue[i]->fail_at_stop();  // the first finds out itself
  }
  (void)core_->ledger.flush();
}

}  // namespace ez::models
