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
constexpr std::size_t kMaxReportedModels = 8;
constexpr std::int64_t kMaxRunningCalls = 1'000;
constexpr std::int64_t kUnknownOutputTokens = 128'000;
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

// The calls of an agent that are under way, and the one that waits, at the dearest of its models. Gives the
// price of a million tokens of output.
Result<std::int64_t> read_calls(const models::PriceTable& prices, const Value& calls,
                                core::pb::MeterSubscription& meter) {
  if (!calls.is_map()) return Error(Code::RequestInvalid, "calls: must be an object");
  Fields fields(calls, "calls");
  const auto count = [&](std::string_view key) { return fields.number(key, 0, 0, kMaxReportedCount); };
  meter.set_holder(static_cast<std::uint64_t>(fields.need_number("holder", 1, INT64_MAX)));
  const std::string provider = fields.line("provider", 63);
  const std::int64_t running = fields.number("running", 0, 0, kMaxRunningCalls);
  const std::int64_t running_input = count("running_input_tokens");
  const std::int64_t next_input = count("next_input_tokens");
  const std::int64_t output_limit = count("output_tokens");
  std::int64_t output_rate = 1;
  for (const std::string& model : fields.lines("models", kMaxReportedModels, 128)) {
    EZ_ASSIGN(const models::Price price, prices.find_or_assume(provider, model));
    std::int64_t output = price.max_output_tokens > 0 ? price.max_output_tokens : kUnknownOutputTokens;
    if (output_limit > 0) output = std::min(output, output_limit);
    const auto bound = [&](std::int64_t input) {
      if (price.context_tokens > 0) input = std::min(input, price.context_tokens);
      return std::clamp<std::int64_t>(models::cost_upper_microusd(price, input, output), 1,
                                      kMaxReportedCount);
    };
    meter.set_running_microusd(std::max(meter.running_microusd(), running * bound(running_input)));
    if (next_input > 0) meter.set_next_microusd(std::max(meter.next_microusd(), bound(next_input)));
    output_rate = std::max(output_rate, price.rates.output);
  }
  EZ_TRY(fields.done());
  return output_rate;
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
  std::int64_t output_rate = 0;
  if (const Value* calls = fields.find("calls")) {
    EZ_ASSIGN(output_rate, read_calls(*prices, *calls, meter));
  }
  EZ_TRY(fields.done());
  context.services.engine.read([=, &context](const core::State& state) {
    if (const std::string refusal = subscription_refusal(state, fence, shared_with); !refusal.empty()) {
      answer->json(200, Value(Value::Map{{"not_shared", refusal}, {"stop", ""}}));
      return;
    }
    propose(context, answer, command, [answer, output_rate](const core::Reply& reply) {
      Value said(Value::Map{{"not_shared", ""}, {"stop", reply.stop}, {"reserved", reply.microusd > 0}});
      if (reply.left_microusd && output_rate > 0) {
        said.set("output_tokens_left", std::clamp<std::int64_t>(*reply.left_microusd, 0, kMaxReportedCount) *
                                           1'000'000 / output_rate);
      }
      answer->json(200, said);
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
