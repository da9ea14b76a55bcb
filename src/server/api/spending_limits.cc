// Spending limits over time: list, set, remove.
#include "api/context.h"
#include "base/fields.h"
#include "config/text.h"
#include "core/spending.h"

namespace ez::api {
namespace {

using security::Permission;

// Of a limit for each person, the amounts are the caller's.
void answer_spending_limits(Context& context, const DeferredPtr& answer) {
  context.services.engine.read([&context, answer](const core::State& state) {
    const bool sees_all = answer->may(Permission::kRunRead, "*");  // as in the report of costs
    const std::int64_t now_ms = std::max(context.services.clock.now_ms(), state.now_ms);
    Value::List items;
    auto limits = state.spending.limits;
    for (const auto& [who, hours] : state.spending.spent) {
      if (core::is_unattended(who.person)) limits.try_emplace(who, core::kUsualDailyTotal);
    }
    for (const auto& [who, limit] : limits) {
      const std::string& person = who.person == core::kAnySpender ? answer->principal() : who.person;
      if (!sees_all && person != answer->principal()) continue;
      const core::LimitUse use = core::limit_use(state, {person, who.client}, limit, now_ms);
      items.emplace_back(Value::Map{{"person", who.person},
                                    {"client", who.client},
                                    {"limit_microusd", limit.microusd},
                                    {"period_ms", limit.period_ms},
                                    {"spent_microusd", use.spent_microusd},
                                    {"reserved_microusd", use.open_microusd}});
    }
    answer->list(items, "");
  });
}

Status list_spending_limits(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace"}));
  answer_spending_limits(context, answer);
  return {};
}

Status set_spending_limit(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  core::pb::Command command;
  core::pb::SetSpendingLimit& limit = *command.mutable_set_spending_limit();
  limit.set_principal(answer->principal());
  const std::string person = fields.line("person", 256);
  if (!person.empty() && person != core::kAnySpender && !person.contains(':') && !core::is_unattended(person))
    fields.fail("person",
                "must be a principal such as user:ada, * for each person, schedules@NAMESPACE or "
                "issues@NAMESPACE");
  limit.set_person(person.empty() ? answer->principal() : person);
  limit.set_client(fields.line("client", 128));
  if (!fields.flag("remove", false)) {
    limit.set_microusd(fields.need_number("limit_microusd", 0, config::kMaxMoneyMicrousd));
    limit.set_period_ms(fields.number("period_ms", 24 * core::kSpendingHourMs, 1, INT64_MAX));
  }
  EZ_TRY(fields.done());
  const bool own_client = limit.person() == answer->principal() && !limit.client().empty();
  if (!own_client) EZ_TRY(answer->permit(Permission::kAdminWrite, "*"));
  EZ_TRY(answer->record("limit.set", "limit/" + limit.person(), body));
  propose(context, answer, std::move(command),
          [&context, answer](const core::Reply&) { answer_spending_limits(context, answer); });
  return {};
}

}  // namespace

void add_spending_limit_routes(Router& router, Context& context) {
  const EndpointSpec endpoints[] = {
      {Method::kGet, "/v1/spending-limits", Permission::kSelf, "List spending limits", list_spending_limits},
      {Method::kPost, "/v1/spending-limits", Permission::kRunStart, "Set or remove a spending limit",
       set_spending_limit}};
  add_endpoints(router, context, endpoints);
}

}  // namespace ez::api
