// A worker asks why an agent's calls have failed, and reports that it waits (docs/workflows/waiting.md).
#include "api/outages.h"
#include "api/own_worker.h"
#include "base/json.h"
#include "core/outage.h"
#include "engine/work_result.h"
#include "models/gateway/gateway.h"
#include "models/gateway/outage_of.h"
#include "protocol/outage_report.h"

namespace ez::api {
namespace {

Status report_outage(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const protocol::OutageReport report, protocol::parse_outage_report(request.body));
  core::pb::Command command;
  core::pb::ReportOutage& body = *command.mutable_report_outage();
  body.set_fence(report.fence.value);
  body.set_waited_ms(report.waited_ms);
  body.set_can_leave(report.can_leave);
  if (report.outage) *body.mutable_outage() = engine::logged_outage(report.outage);
  as_own_worker(context, answer, {.leases = {report.fence}}, [&context, answer, command] {
    propose(context, answer, command, [answer](const core::Reply& reply) {
      answer->json(200, Value(Value::Map{{"pause_ms", reply.pause_ms}}));
    });
  });
  return {};
}

Status show_outage(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"model", "within_ms", "namespace"}));
  const Fence fence = answer->caller().lease;
  if (!fence.valid() || context.services.gateway == nullptr)
    return Error(Code::RequestInvalid, "this is asked with the key of an attempt");
  const std::string* named = request.query.find("model");
  const std::string model = named == nullptr ? "" : *named;
  EZ_ASSIGN(const std::int64_t within_ms, request.query.number("within_ms", INT32_MAX, 0, INT32_MAX));
  protocol::OutageReport report{fence, {}};
  models::Gateway& gateway = *context.services.gateway;
  if (const models::AccountPtr account = gateway.ledger().known(fence)) {
    report.outage = models::missing_key(*gateway.config_of(account->info.shell), model);
    if (!report.outage)
      report.outage = account->outages.find(model, context.services.clock.monotonic_us() - within_ms * 1'000);
  }
  answer->json(200, parsed_or_null(to_json(report)));
  return {};
}

}  // namespace

Cow<core::Run> with_unlogged_outage(const Context& context, const Cow<core::Run>& run) {
  return core::with_full_disk(run, context.services.engine.counters().kernel.disk_full_since_ms);
}

void add_outage_routes(Router& router, Context& context) {
  const EndpointSpec endpoints[] = {
      {Method::kPost, "/v1/work/outage", security::Permission::kAgentWork,
       "Wait for trouble outside the work", report_outage},
      {Method::kGet, "/v1/usage/outage", security::Permission::kModelCall,
       "Whether an outage has failed an attempt's last call of a model", show_outage}};
  add_endpoints(router, context, endpoints);
}

}  // namespace ez::api
