// Health of the fleet and its dependencies, and the size of pools.
#include "api/context.h"
#include "api/forge_chain.h"
#include "api/own_worker.h"
#include "base/fields.h"
#include "healing/healer.h"

namespace ez::api {
namespace {

Result<healing::Healer*> healer_of(Context& context, const Request& request) {
  EZ_TRY(request.query.only({"namespace"}));
  if (context.services.healer == nullptr)
    return Error(Code::EndpointNotFound, "only a running server knows of health and pools");
  return context.services.healer;
}

Status show_health(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(auto* const healer, healer_of(context, request));
  transfer(context, answer, [&context, answer, healer] {
    Value health = healer->health();
    if (context.services.teamwork != nullptr) add_forge_health(context.services, context.started_ms, health);
    answer->json(200, health);
  });
  return {};
}

Status report_guards(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(auto* const healer, healer_of(context, request));
  EZ_ASSIGN(const Value body, request.json_object());
  EZ_ASSIGN(const fleet::GuardReport read, fleet::read_guard_report(body));
  const auto take = [answer, healer, report = read] {
    healer->heard(report);
    answer->json(200, Value(Value::Map{{"kept_ms", fleet::kGuardReportLifeMs}}));
  };
  as_own_worker(context, answer, {.name = read.worker},
                [&context, answer, take] { render(context, answer, take); });
  return {};
}

Status list_pools(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(auto* const healer, healer_of(context, request));
  render(context, answer, [answer, healer] { answer->list(healer->pools(), ""); });
  return {};
}

Status report_pools(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(auto* const healer, healer_of(context, request));
  if (has_certificate(*answer)) {
    return Error(Code::PermissionDenied, "a worker's certificate does not speak for pools of other workers",
                 "Report pools with the API key of a service that has the role agent.");
  }
  // A member that a report drops is removed. Only a refusal is recorded: reports come twice a second.
  constexpr auto kRemove = security::Permission::kAgentRegister;
  if (!answer->may(kRemove, request.name_space())) EZ_TRY(answer->permit(kRemove, request.name_space()));
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  std::vector<fleet::PoolReport> read;
  for (const Value& pool : fields.list("pools", fleet::kMaxPools)) {
    EZ_ASSIGN(auto report, fleet::read_pool_report(pool, "pools[" + std::to_string(read.size()) + "]"));
    report.id.insert(0, "remote/");  // never that of a pool of agents.yaml
    read.push_back(std::move(report));
  }
  EZ_TRY(fields.done());
  render(context, answer, [answer, healer, reports = std::move(read)] {
    Value::List items;
    for (const fleet::PoolReport& report : reports) {
      const fleet::Advice advice = healer->report(report);
      items.push_back(advice.of_server ? to_value(advice) : Value());
    }
    answer->json(200, Value(Value::Map{{"advice", std::move(items)}}));
  });
  return {};
}

}  // namespace

void add_health_routes(Router& router, Context& context) {
  using security::Permission;
  constexpr std::uint64_t kGuardsBody = 512 * 1024;
  constexpr std::uint64_t kPoolsBody = 4 * 1024 * 1024;
  const EndpointSpec endpoints[] = {
      {Method::kGet, "/v1/health", Permission::kAdminRead, "Show what is unwell and what is done about it",
       show_health},
      {Method::kPost, "/v1/health", Permission::kAgentWork, "Report how a worker's calls to MCP servers fare",
       report_guards, kGuardsBody},
      {Method::kGet, "/v1/pools", Permission::kAdminRead, "List pools of workers with their last decision",
       list_pools},
      {Method::kPost, "/v1/pools", Permission::kAgentWork, "Report pools and learn how large they should be",
       report_pools, kPoolsBody}};
  add_endpoints(router, context, endpoints);
}

}  // namespace ez::api
