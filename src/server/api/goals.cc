// Goals: show one, ask for a change, edit its plan.
#include <algorithm>

#include "api/context.h"
#include "api/goal_progress.h"
#include "api/handover.h"
#include "base/fields.h"
#include "base/json.h"
#include "core/effort.h"
#include "core/goal_run.h"
#include "core/goal_view.h"
#include "core/proposal_view.h"
#include "engine/resume.h"
#include "models/gateway/gateway.h"
#include "orchestration/file/check_rules.h"
#include "orchestration/goal/edits.h"
#include "orchestration/goal/launch.h"
#include "orchestration/goal/reopening.h"
#include "planning/goal_estimate.h"

namespace ez::api {
namespace {

namespace goals = orchestration::goals;
using security::Permission;

using GoalCall = std::function<Status(const core::Run&)>;

void with_goal(Context& context, const DeferredPtr& answer, RunId run, Permission permission, GoalCall call) {
  with_run(context, answer, run, permission, [answer, call = std::move(call)](const Cow<core::Run>& found) {
    const Status done = found->goal ? call(*found)
                                    : Error(Code::WrongState, to_text(found->id) + " is no goal",
                                            "`ez show " + to_text(found->id) + "` shows it.");
    if (!done.ok()) answer->problem(done.error());
  });
}

// What estimates need of the server's state.
struct FleetFacts {
  std::map<std::string, core::UsualEffort> efforts;
  std::map<std::string, std::int64_t> slots;
};

FleetFacts fleet_facts(const core::State& state) {
  FleetFacts facts{state.experience.efforts, {}};
  for (const auto& [id, agent] : state.agents) facts.slots[agent.type] += agent.capacity;
  return facts;
}

Result<Value> view_with_estimates(const Services& services, const core::Run& run, const FleetFacts& fleet) {
  EZ_ASSIGN(const orchestration::AgentTypes types,
            services.plan_types ? services.plan_types() : orchestration::builtin_agent_types());
  const models::PriceTable& prices =
      services.gateway != nullptr ? *services.gateway->config().prices : models::PriceTable::builtin();
  const auto history = [&](const goals::Step& step) -> std::optional<planning::StepEffort> {
    const auto found = fleet.efforts.find(core::effort_key(run, step));
    if (found == fleet.efforts.end()) return std::nullopt;
    return planning::StepEffort{found->second.microusd, found->second.ms};
  };
  const planning::GoalProgress progress{progress_of_steps(run, services.clock.now_ms()), fleet.slots,
                                        history};
  const bool reviewed =
      orchestration::check_rules_of(run.workflow->registered->definition->tasks[0].checks).review.has_value();
  Value view = core::goal_view(run);
  view.set("estimate", planning::estimate_goal(*run.goal, 0, progress, types, prices, reviewed));
  if (core::is_terminal(run.state) && goals::is_worth_reopening(*run.goal))
    view.set("retry_estimate", planning::estimate_goal(engine::reopened_goal(run, false), 0, progress, types,
                                                       prices, reviewed));
  Value::List changes = view.find("changes")->as_list();
  for (std::size_t i = 0; i < changes.size(); ++i) {
    if (run.goal->wishes[i].state != goals::WishState::kProposed) continue;
    goals::Goal changed = *run.goal;
    if (!goals::apply_edits(changed, run.goal->wishes[i].edits, {goals::Authority::kWish, "", ""}).ok())
      continue;
    core::add_proposal_view(changes[i], *run.goal, changed);
    const auto first = static_cast<goals::Index>(run.goal->steps.size());
    changes[i].set("estimate", planning::estimate_goal(changed, first, progress, types, prices, reviewed));
  }
  view.set("changes", std::move(changes));
  return view;
}

Status show_goal(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace"}));
  EZ_ASSIGN(const RunId run, run_of(request));
  context.services.engine.read([&context, answer, run](const core::State& state) {
    with_goal(context, answer, run, Permission::kRunRead,
              [&context, answer, fleet = fleet_facts(state)](const core::Run& found) {
                answer->result(200, view_with_estimates(context.services, found, fleet));
                return Status();
              });
  });
  return {};
}

Status show_handover(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace"}));
  EZ_ASSIGN(const RunId run, run_of(request));
  with_run(context, answer, run, Permission::kRunRead, [&context, answer](const Cow<core::Run>& found) {
    transfer(context, answer,
             [&context, answer, found] { answer->result(200, handover_view(context.services, *found)); });
  });
  return {};
}

// A goal that is over goes on in a new run.
struct Continuing {
  core::pb::Command command;
  Value earlier;     // its `goal`
  goals::Goal goal;  // as the new run will have it
};

Result<Continuing> continuing(const Deferred& answer, const core::Run& run, const goals::Wish& wish) {
  EZ_TRY(answer.permit(Permission::kRunStart, run.workflow->namespace_name,
                       security::Object{run.definition().name, answer.principal()}));
  Continuing next;
  core::pb::StartRun& start = *next.command.mutable_start_run() = engine::continue_command(run, wish);
  start.set_principal(answer.principal());
  EZ_ASSIGN(next.earlier, parse_json(start.goal()));
  EZ_ASSIGN(next.goal, goals::start_goal(*run.workflow->registered->definition, next.earlier, {}));
  return next;
}

Status propose_wish(Context& context, const DeferredPtr& answer, const core::Run& run,
                    const goals::Wish& wish) {
  core::pb::Command command;
  std::size_t number = 0;
  if (core::is_terminal(run.state)) {
    EZ_ASSIGN(Continuing next, continuing(*answer, run, wish));
    number = next.goal.wishes.size();
    command = std::move(next.command);
  } else {
    core::pb::ChangeGoal& change = *command.mutable_change_goal();
    change.set_run(run.id.value);
    change.set_principal(wish.by);
    change.set_text(wish.text);
    change.set_agreed(wish.agreed);
  }
  propose(context, answer, std::move(command), [answer, number](const core::Reply& reply) {
    const auto change = static_cast<std::int64_t>(number != 0 ? number : reply.said);
    answer->json(202, Value(Value::Map{{"run", to_text(reply.run)}, {"change", change}}));
  });
  return {};
}

Status change_goal(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const RunId run, run_of(request));
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  goals::Wish wish;
  wish.text = fields.text("text", goals::kMaxWishBytes);
  wish.agreed = fields.flag("yes", false);
  wish.by = answer->principal();
  if (wish.text.find_first_not_of(" \t\r\n") == std::string::npos)
    fields.fail("text", "must say what is wanted");
  EZ_TRY(fields.done());
  with_goal(context, answer, run, Permission::kRunControl,
            [&context, answer, wish](const core::Run& found) -> Status {
              if (wish.agreed)
                EZ_TRY(answer->permit(Permission::kApprovalDecide, found.workflow->namespace_name,
                                      object_of(found)));
              return propose_wish(context, answer, found, wish);
            });
  return {};
}

struct HandEdits {
  Value edits;
  std::string reason;
  bool preview = false;
};

Status propose_edits(Context& context, const DeferredPtr& answer, const core::Run& run,
                     const HandEdits& given) {
  const auto strikes = [](const Value& edit) { return edit.string_or("edit", "") == goals::kStrikeEdit; };
  if (std::ranges::all_of(given.edits.as_list(), strikes)) {
    EZ_TRY(answer->permit(Permission::kApprovalDecide, run.workflow->namespace_name, object_of(run)));
  } else {  // its scripts see the goal's secrets
    EZ_TRY(answer->permit(Permission::kWorkflowWrite, run.workflow->namespace_name,
                          security::Object{run.definition().name}));
  }
  core::pb::Command command;
  goals::Goal tried = *run.goal;
  if (core::is_terminal(run.state)) {
    EZ_ASSIGN(Continuing next, continuing(*answer, run, {}));
    tried = std::move(next.goal);
    next.earlier.set("edits", given.edits);
    next.earlier.set("reason", given.reason);
    next.earlier.set("by", answer->principal());
    command = std::move(next.command);
    command.mutable_start_run()->set_goal(to_json(next.earlier));
  } else {
    core::pb::ChangeGoal& change = *command.mutable_change_goal();
    change.set_run(run.id.value);
    change.set_principal(answer->principal());
    change.set_text(given.reason);
    change.set_edits(to_json(given.edits));
  }
  EZ_ASSIGN(const auto lines, goals::edit_by_hand(tried, given.edits, answer->principal(), given.reason, {}));
  const auto tell = [answer, lines, preview = given.preview](RunId id) {
    answer->json(200, Value(Value::Map{{"run", to_text(id)},
                                       {"lines", Value::List(lines.begin(), lines.end())},
                                       {"preview", preview}}));
  };
  if (given.preview) {
    tell(run.id);
  } else {
    propose(context, answer, std::move(command), [tell](const core::Reply& reply) { tell(reply.run); });
  }
  return {};
}

Status edit_goal(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const RunId run, run_of(request));
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  const HandEdits given{fields.list("edits", goals::kMaxEdits), fields.text("reason", kMaxCommentBytes),
                        fields.flag("preview", false)};
  if (given.edits.as_list().empty()) fields.fail("edits", "is missing or empty");
  EZ_TRY(fields.done());
  with_goal(context, answer, run, Permission::kRunControl, [&context, answer, given](const core::Run& found) {
    return propose_edits(context, answer, found, given);
  });
  return {};
}

}  // namespace

void add_goal_routes(Router& router, Context& context) {
  const EndpointSpec endpoints[] = {
      {Method::kGet, "/v1/runs/{run}/goal", Permission::kRunRead, "Show a goal", show_goal},
      {Method::kGet, "/v1/runs/{run}/handover", Permission::kRunRead,
       "Whether the work of a run has a product, and merges cleanly", show_handover},
      {Method::kPost, "/v1/runs/{run}/goal/changes", Permission::kRunControl, "Ask for a change of a goal",
       change_goal, 4 * goals::kMaxWishBytes},
      {Method::kPost, "/v1/runs/{run}/goal/edits", Permission::kRunControl, "Edit the plan of a goal",
       edit_goal, goals::kMaxPlanBytes}};
  add_endpoints(router, context, endpoints);
}

}  // namespace ez::api
