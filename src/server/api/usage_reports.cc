// POST /v1/usage: a worker asks whether an agent may work on a subscription, and reports what it has used.
#include "api/context.h"
#include "api/model_route.h"
#include "base/fields.h"
#include "config/cost_role.h"
#include "config/subscriptions.h"
#include "core/subscription.h"
#include "models/gateway/gateway.h"

namespace ez::api {
namespace {

constexpr std::size_t kMaxReportedTurns = 100;
constexpr std::int64_t kMaxReportedCount = 1'000'000'000'000;

Status read_reported_turn(const models::PriceTable& prices, const Value& turn, std::string_view role,
                          core::pb::MeterSubscription& meter) {
  if (!turn.is_map()) return Error(Code::RequestInvalid, "turns: must be a list of objects");
  Fields fields(turn, "turns");
  const auto count = [&](std::string_view key) { return fields.number(key, 0, 0, kMaxReportedCount); };
  const models::Usage usage{count("input_tokens"), count("cache_read_tokens"), count("cache_write_tokens"),
                            count("cache_write_1h_tokens"), count("output_tokens")};
  core::pb::MeterUsage::Row& row =
      fields.flag("extra_usage", false) ? *meter.add_extra() : *meter.add_included();
  row.set_provider(fields.line("provider", 63));
  row.set_model(fields.line("model", 128));
  row.set_key(config::with_role("", role));
  row.set_calls(static_cast<std::uint64_t>(count("calls")));
  row.set_input_tokens(static_cast<std::uint64_t>(usage.input_tokens));
  row.set_cache_read_tokens(static_cast<std::uint64_t>(usage.cache_read_tokens));
  row.set_cache_write_tokens(static_cast<std::uint64_t>(usage.cache_write_tokens));
  row.set_output_tokens(static_cast<std::uint64_t>(usage.output_tokens));
  row.set_cost_microusd(count("cost_microusd"));
  if (auto price = prices.find_or_assume(row.provider(), row.model());
      price.ok() && row.cost_microusd() == 0) {
    if (row.calls() != 1) price->long_above = 0;  // a sum is no long call
    row.set_cost_microusd(std::min(models::cost_microusd(*price, usage), kMaxReportedCount));
  }
  return fields.done();
}

// Any worker can start a reviewer or a resolver on its user's sign-in, whatever type it is registered for.
std::string subscription_refusal(const core::State& state, Fence fence,
                                 const std::vector<std::string>& shared_with) {
  const auto lease = state.leases.find(fence);
  const core::Run* run = lease == state.leases.end() ? nullptr : state.find_run(lease->second.run);
  if (run == nullptr) return "";  // the command is refused
  const core::Agent& worker = state.agents.at(lease->second.agent);
  const core::Requester requester = core::requester_of(*run);
  if (worker.principal.empty() || core::may_use_subscription(worker.principal, shared_with, requester))
    return "";
  return core::not_shared_text(worker, requester);
}

Status report_usage(Context& context, Request& request, const DeferredPtr& answer) {
  const Fence fence = answer->caller().lease;
  if (!fence.valid() || context.services.gateway == nullptr)
    return Error(Code::RequestInvalid, "usage is reported with the key of an attempt");
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  core::pb::Command command;
  core::pb::MeterSubscription& meter = *command.mutable_meter_subscription();
  meter.set_fence(fence.value);
  meter.set_report(static_cast<std::uint64_t>(fields.need_number("report", 1, INT64_MAX)));
  const auto shared_with = fields.lines("shared_with", config::kMaxSharedWith, config::kMaxSharedWithBytes);
  const auto prices = context.services.gateway->config().prices_now();
  for (const Value& turn : fields.list("turns", kMaxReportedTurns))
    EZ_TRY(read_reported_turn(*prices, turn, role_of_caller(request), meter));
  EZ_TRY(fields.done());
  context.services.engine.read([&context, answer, fence, shared_with, command](const core::State& state) {
    if (const std::string refusal = subscription_refusal(state, fence, shared_with); !refusal.empty()) {
      answer->json(200, Value(Value::Map{{"not_shared", refusal}, {"stop", ""}}));
      return;
    }
    propose(context, answer, command, [answer](const core::Reply& reply) {
      answer->json(200, Value(Value::Map{{"not_shared", ""}, {"stop", reply.stop}}));
    });
  });
  return {};
}

}  // namespace

void add_usage_report_routes(Router& router, Context& context) {
  add_route(router, context,
            {Method::kPost, "/v1/usage", security::Permission::kModelCall,
             "Report what an agent has used of a subscription", report_usage});
}

}  // namespace ez::api
