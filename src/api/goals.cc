// Goals: show one, ask for a change, edit its plan.
#include "api/context.h"
#include "base/fields.h"
#include "base/json.h"
#include "core/goal_run.h"
#include "core/goal_view.h"
#include "engine/resume.h"
#include "orchestration/goal/edits.h"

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

Status show_goal(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace"}));
  EZ_ASSIGN(const RunId run, run_of(request));
  with_goal(context, answer, run, Permission::kRunRead, [answer](const core::Run& found) {
    answer->json(200, core::goal_view(found));
    return Status();
  });
  return {};
}

// A goal that is over goes on in a new run.
Status propose_wish(Context& context, const DeferredPtr& answer, const core::Run& run,
                    const goals::Wish& wish) {
  core::pb::Command command;
  std::size_t number = 0;
  if (core::is_terminal(run.state)) {
    EZ_TRY(answer->permit(Permission::kRunStart, run.workflow->namespace_name,
                          security::Object{run.definition().name, answer->principal()}));
    const Value earlier = goals::continuation(*run.goal, wish);
    number = earlier.bool_or("complete", false) ? 1 : 2;
    *command.mutable_start_run() = engine::continue_command(run);
    command.mutable_start_run()->set_goal(to_json(earlier));
    command.mutable_start_run()->set_principal(answer->principal());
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

Status edit_goal(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const RunId run, run_of(request));
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  const Value edits = fields.list("edits", goals::kMaxEdits);
  const std::string reason = fields.text("reason", kMaxCommentBytes);
  const bool preview = fields.flag("preview", false);
  if (edits.as_list().empty()) fields.fail("edits", "is missing or empty");
  EZ_TRY(fields.done());
  with_goal(context, answer, run, Permission::kRunControl, [=, &context](const core::Run& found) -> Status {
    // Its scripts see the goal's secrets.
    EZ_TRY(answer->permit(Permission::kWorkflowWrite, found.workflow->namespace_name,
                          security::Object{found.definition().name}));
    if (core::is_terminal(found.state)) {
      return Error(
          Code::WrongState, over_text(run, found.state),
          "`ez goal change` goes on with it in a new run; so does `ez goal` on its branch, after you "
          "have edited .ez/requirements.md.");
    }
    goals::Goal tried = *found.goal;
    EZ_ASSIGN(const auto lines, goals::edit_by_hand(tried, edits, answer->principal(), reason, {}));
    const Value view = Value::Map{{"lines", Value::List(lines.begin(), lines.end())}, {"preview", preview}};
    if (preview) {
      answer->json(200, view);
      return {};
    }
    core::pb::Command command;
    core::pb::ChangeGoal& change = *command.mutable_change_goal();
    change.set_run(run.value);
    change.set_principal(answer->principal());
    change.set_text(reason);
    change.set_edits(to_json(edits));
    propose(context, answer, std::move(command),
            [answer, view](const core::Reply&) { answer->json(200, view); });
    return {};
  });
  return {};
}

}  // namespace

void add_goal_routes(Router& router, Context& context) {
  const EndpointSpec endpoints[] = {
      {Method::kGet, "/v1/runs/{run}/goal", Permission::kRunRead, "Show a goal", show_goal},
      {Method::kPost, "/v1/runs/{run}/goal/changes", Permission::kRunControl, "Ask for a change of a goal",
       change_goal, 4 * goals::kMaxWishBytes},
      {Method::kPost, "/v1/runs/{run}/goal/edits", Permission::kRunControl, "Edit the plan of a goal",
       edit_goal, goals::kMaxPlanBytes}};
  add_endpoints(router, context, endpoints);
}

}  // namespace ez::api
