// POST /v1/plans: from a description to a workflow file, as `ez new` does it. Nothing is registered or
// started; what the model costs is booked on the caller's namespace.
#include "api/context.h"
#include "api/gateway_planner.h"
#include "base/fields.h"
#include "jobs/planned_job.h"

namespace ez::api {
namespace {

constexpr int kPlansAtOnce = 2;
constexpr std::size_t kPlansWaiting = 8;
constexpr std::size_t kMaxPlanNameBytes = 64;

Result<Value> plan_for(const Services& services, planning::PlanRequest request, const std::string& planner,
                       const models::LeaseInfo& payer) {
  GatewayPlanner model(*services.gateway, std::make_shared<models::Account>(payer));
  EZ_ASSIGN(const orchestration::AgentTypes types, services.plan_types());
  EZ_ASSIGN(const planning::PlannerChoice choice, planning::choose_planner(model, types, planner, {}));
  request.model = choice.model;
  request.types = choice.types;
  const auto plan = [&](const planning::PlanRequest& wanted) {
    return planning::make_plan(model, wanted, [](const std::string&) {});
  };
  EZ_ASSIGN(const jobs::PlannedJob job, jobs::plan_job(request, {}, {}, plan, model.prices()));
  Value view = jobs::plan_view(job);
  view.set("source", job.source);
  return view;
}

Status create_plan(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  planning::PlanRequest wanted;
  wanted.description = fields.text("description", jobs::kMaxGoalDescription);
  if (wanted.description.find_first_not_of(" \t\r\n") == std::string::npos)
    fields.fail("description", "must say what is wanted");
  const std::string planner = fields.line("agent", kMaxPlanNameBytes);
  const auto guidance = planning::template_guidance(fields.line("template", kMaxPlanNameBytes));
  if (!guidance.ok()) fields.fail("template", "is none of those that `ez new --help` names");
  EZ_TRY(fields.done());
  wanted.description += *guidance;
  EZ_TRY(answer->permit(security::Permission::kModelCall, request.name_space()));
  if (!context.plans) return Error(Code::ModelNotFound, "this server has no gateway to models");
  models::LeaseInfo payer;
  payer.agent = answer->principal();
  payer.name_space = request.name_space();
  const bool taken = context.plans->post([&context, answer, wanted, planner, payer] {
    answer->result(200, plan_for(context.services, wanted, planner, payer));
  });
  if (!taken) return overloaded("too many plans are being made");
  return {};
}

}  // namespace

void add_plan_routes(Router& router, Context& context) {
  if (context.services.plan_types)
    context.plans = std::make_unique<Background>("ez-plans", kPlansAtOnce, kPlansWaiting, 1);
  // Not model.call alone: the keys of tasks have that, and a plan would go round their budget.
  add_route(router, context,
            {Method::kPost, "/v1/plans", security::Permission::kWorkflowWrite,
             "Plan a workflow from a description", create_plan, 2 * jobs::kMaxGoalDescription});
}

}  // namespace ez::api
