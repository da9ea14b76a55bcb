// The accounts at the vendors of models and what they charge (docs/agents/models.md): GET /v1/providers, POST
// /v1/providers/check, GET and POST /v1/prices. No answer holds a key, only its label.
#include "api/context.h"
#include "base/json.h"
#include "models/gateway/gateway.h"

namespace ez::api {
namespace {

using models::KeyPool;
using security::Permission;

constexpr std::size_t kMaxChecked = 1'000;  // names of one question

Result<models::Gateway*> gateway_of(Context& context) {
  if (context.services.gateway != nullptr) return context.services.gateway;
  return Error(Code::ModelNotFound, "this server has no gateway to models");
}

void set_limit(Value& limits, std::string_view name, const models::RateLimit& limit) {
  Value out;
  if (limit.limit) out.set("limit", *limit.limit);
  if (limit.remaining) out.set("remaining", *limit.remaining);
  if (limit.reset_at_ms) out.set("resets_at", format_time(*limit.reset_at_ms));
  if (!out.is_null()) limits.set(name, std::move(out));
}

void set_rest(Value& view, const KeyPool::Rest& rest) {
  view.set("rests_until", rest.until_ms > 0 ? Value(format_time(rest.until_ms)) : Value());
  view.set("reason", rest.why.empty() ? Value() : Value(rest.why));
}

Value key_view(const KeyPool::Figures& key, bool provider_open) {
  Value::List models;
  for (const KeyPool::ModelFigures& model : key.models) {
    Value limits(Value::Map{});
    set_limit(limits, "requests", model.limits.requests);
    set_limit(limits, "tokens", model.limits.tokens);
    set_limit(limits, "input_tokens", model.limits.input_tokens);
    set_limit(limits, "output_tokens", model.limits.output_tokens);
    Value view(Value::Map{{"model", Value(model.model)}, {"limits", std::move(limits)}});
    set_rest(view, model.rest);
    models.push_back(std::move(view));
  }
  Value view(Value::Map{{"key", Value(key.label)},
                        {"calls", Value(std::int64_t{key.calls})},
                        {"available", Value(!provider_open && !key.open && !key.resting)},
                        {"models", Value(std::move(models))}});
  set_rest(view, key.rest);
  return view;
}

Status list_providers(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace"}));
  Value::List items;
  if (context.services.gateway != nullptr) {
    for (const auto& provider : context.services.gateway->figures()) {
      Value::List keys, patterns;
      for (const KeyPool::Figures& key : provider.keys) keys.push_back(key_view(key, provider.open));
      for (const std::string& model : context.services.gateway->config().find(provider.name)->models)
        patterns.emplace_back(model);
      items.push_back(Value(Value::Map{{"name", Value(provider.name)},
                                       {"paused", Value(provider.open)},
                                       {"models", Value(std::move(patterns))},
                                       {"keys", Value(std::move(keys))}}));
    }
  }
  answer->list(items, "");
  return {};
}

// Asks the vendors for what they have, so it takes a moment.
Status check_models(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace"}));
  EZ_ASSIGN(const Value body, request.json_object());
  std::vector<std::string> names;
  const Value* given = body.find("models");
  const bool proper = given == nullptr || (given->is_list() && given->as_list().size() <= kMaxChecked);
  for (std::size_t i = 0; proper && given != nullptr && i < given->as_list().size(); ++i) {
    const Value& name = given->as_list()[i];
    if (!name.is_string()) return Error(Code::RequestInvalid, "models: names are wanted");
    names.push_back(name.as_string());
  }
  if (!proper) return Error(Code::RequestInvalid, "models: a list of at most 1000 names is wanted");
  EZ_ASSIGN(models::Gateway* const gateway, gateway_of(context));
  transfer(context, answer, [gateway, answer, names] {
    Value::List items;
    for (const models::ModelNote& note : gateway->check(names))
      items.push_back(Value(Value::Map{{"text", Value(note.text)}, {"advice", Value(note.advice)}}));
    answer->list(items, "");
  });
  return {};
}

Status show_prices(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace"}));
  const auto prices = context.services.gateway == nullptr
                          ? std::make_shared<const models::PriceTable>(models::PriceTable::builtin())
                          : context.services.gateway->config().prices_now();
  render(context, answer, [answer, prices] { answer->json(200, prices->to_value()); });
  return {};
}

// The body is a table as docs/formats/prices.md has it. `entries=true`: single prices, over all others.
Status take_prices(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace", "entries", "older"}));
  EZ_ASSIGN(models::Gateway* const gateway, gateway_of(context));
  if (gateway->config().price_store == nullptr)
    return Error(Code::PricesInvalid, "this server's prices are fixed");
  const auto is_set = [&](std::string_view name) {
    const std::string* value = request.query.find(name);
    return value != nullptr && *value == "true";
  };
  const bool entries = is_set("entries"), older = is_set("older");
  transfer(context, answer, [gateway, answer, entries, older, table = std::move(request.body)] {
    models::PriceStore& store = *gateway->config().price_store;
    const Status taken = entries ? store.tell(table) : store.update(table, older);
    if (!taken.ok()) return answer->problem(taken.error());
    const auto prices = store.current();
    answer->json(200, Value(Value::Map{{"dated", Value(prices->dated())},
                                       {"models", Value(static_cast<std::int64_t>(prices->all().size()))}}));
  });
  return {};
}

}  // namespace

void add_provider_routes(Router& router, Context& context) {
  const EndpointSpec endpoints[] = {
      {Method::kGet, "/v1/providers", Permission::kMetricsRead,
       "List the accounts at vendors of models, with their limits", list_providers},
      {Method::kPost, "/v1/providers/check", Permission::kMetricsRead,
       "Compare models with their vendors' lists and prices", check_models},
      {Method::kGet, "/v1/prices", Permission::kMetricsRead, "Show what models cost", show_prices},
      {Method::kPost, "/v1/prices", Permission::kAdminWrite, "Take a newer table of prices, or single ones",
       take_prices, models::kMaxPriceBytes}};
  add_endpoints(router, context, endpoints);
}

}  // namespace ez::api
