// Keys of the model gateway for use outside of runs: generate, list, revoke.
#include "api/revocations.h"
#include "api/secrets.h"
#include "base/fields.h"
#include "config/text.h"
#include "models/gateway/gateway.h"

namespace ez::api {
namespace {

using secrets::GatewayKey;
using security::Permission;

constexpr std::int64_t kGatewayKeyTtlS = 3'600;
constexpr std::int64_t kLongestGatewayKeyTtlS = 90LL * 24 * 3'600;
constexpr std::int64_t kGatewayKeyBudget = 5'000'000;
constexpr std::size_t kMaxKeyModels = 32;
constexpr std::size_t kMaxKeyModelBytes = 200;

Value gateway_key_view(const GatewayKey& key) {
  return Value::Map{{"id", key.id},
                    {"namespace", key.name_space},
                    {"provider", key.provider},
                    {"models", Value::List(key.models.begin(), key.models.end())},
                    {"created_by", key.created_by},
                    {"expires_at", format_time(key.expires_ms)},
                    {"budget_microusd", key.budget_microusd},
                    {"used_microusd", key.drawn_microusd}};
}

// Those of a namespace. Expired ones of all namespaces are removed on the way.
Result<std::vector<GatewayKey>> live_gateway_keys(Context& context, secrets::GatewayKeys& keys,
                                                  const std::string& name_space) {
  EZ_ASSIGN(const auto all, keys.all());
  std::vector<GatewayKey> live;
  for (const GatewayKey& key : all) {
    if (key.expires_ms <= context.services.clock.now_ms()) {
      EZ_TRY(end_gateway_key(context.services, key));
    } else if (key.name_space == name_space) {
      live.push_back(key);
    }
  }
  return live;
}

Status generate_gateway_key(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  GatewayKey key;
  key.name_space = request.name_space();
  key.created_by = answer->principal();
  key.sources = sources_of_caller(context, *answer);
  key.provider = fields.need_line("provider", config::kMaxNameLength);
  key.models = fields.lines("models", kMaxKeyModels, kMaxKeyModelBytes);
  key.budget_microusd = fields.number("budget_microusd", kGatewayKeyBudget, 1, config::kMaxMoneyMicrousd);
  key.expires_ms = context.services.clock.now_ms() +
                   1000 * fields.number("ttl_s", kGatewayKeyTtlS, 1, kLongestGatewayKeyTtlS);
  EZ_TRY(fields.done());
  const std::string token = key.generate();
  EZ_TRY(secrets::check_id({key.name_space, key.id}));
  EZ_TRY(answer->permit(Permission::kModelCall, key.name_space));  // nobody hands on more than they have
  const auto add = [&context, answer, key, token](secrets::Secrets& store) -> Result<Value> {
    if (context.services.gateway->config().find(key.provider) == nullptr) {
      return Error(Code::ModelNotFound, "this server has no key of a provider named " + key.provider,
                   "`ez models` lists its providers.");
    }
    EZ_TRY(live_gateway_keys(context, store.gateway_keys(), key.name_space));
    Value view = gateway_key_view(key);
    EZ_TRY(answer->record("secret.generate", "gateway-key/" + key.id, view));
    EZ_TRY(store.gateway_keys().add(key));
    view.set("key", token);
    return view;
  };
  return with_secrets(context, answer, add, 201);
}

Status list_gateway_keys(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace"}));
  const std::string name_space(request.name_space());
  return with_secrets(context, answer, [&context, name_space](secrets::Secrets& store) -> Result<Value> {
    EZ_ASSIGN(const auto keys, live_gateway_keys(context, store.gateway_keys(), name_space));
    Value::List items;
    for (const GatewayKey& key : keys) items.push_back(gateway_key_view(key));
    return Value(Value::Map{{"items", std::move(items)}});
  });
}

Status revoke_gateway_key(Context& context, Request& request, const DeferredPtr& answer) {
  const secrets::SecretId id{std::string(request.name_space()), request.parameter("id")};
  return with_secrets(context, answer, [&context, answer, id](secrets::Secrets& store) -> Result<Value> {
    EZ_ASSIGN(const auto keys, live_gateway_keys(context, store.gateway_keys(), id.name_space));
    for (const GatewayKey& key : keys) {
      if (key.id != id.name) continue;
      EZ_TRY(answer->record("secret.revoke", "gateway-key/" + key.id));
      EZ_TRY(end_gateway_key(context.services, key));
      return gateway_key_view(key);
    }
    return Error(Code::SecretNotFound, "the namespace has no gateway key with that id",
                 "`ez secrets keys` lists them.");
  });
}

}  // namespace

Status end_gateway_key(const Services& services, const GatewayKey& key) {
  Status removed = services.secrets->store->gateway_keys().remove(key);
  services.gateway->ledger().close(key.fence());
  return removed;
}

void add_gateway_key_routes(Router& router, Context& context) {
  const EndpointSpec endpoints[] = {{Method::kPost, "/v1/gateway-keys", Permission::kSecretWrite,
                                     "Generate a key of the model gateway", generate_gateway_key},
                                    {Method::kGet, "/v1/gateway-keys", Permission::kSecretList,
                                     "List keys of the model gateway", list_gateway_keys},
                                    {Method::kDelete, "/v1/gateway-keys/{id}", Permission::kSecretWrite,
                                     "Revoke a key of the model gateway", revoke_gateway_key}};
  add_endpoints(router, context, endpoints);
}

}  // namespace ez::api
