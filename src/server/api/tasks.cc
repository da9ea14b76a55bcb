// Tasks of a run: list, show, attempts, control.
#include "api/actions.h"
#include "api/context.h"
#include "api/task_control.h"
#include "base/fields.h"
#include "core/verdict_view.h"
#include "core/view.h"

namespace ez::api {
namespace {

using core::pb::ControlTask;
using security::Permission;

Status list_tasks(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace", "state", "limit", "cursor"}));
  EZ_ASSIGN(const RunId run, run_of(request));
  EZ_ASSIGN(const std::size_t limit, list_limit(request));
  EZ_ASSIGN(const std::vector<std::uint64_t> cursor, read_cursor('t', request, 1));
  std::string state;
  if (const std::string* given = request.query.find("state")) state = *given;
  bool known = state.empty();
  for (int i = 0; i < core::kTaskStates; ++i)
    known = known || core::to_text(static_cast<core::TaskState>(i)) == state;
  if (!known)
    return Error(Code::RequestInvalid, "state: there is no task state '" + state.substr(0, 64) + "'");
  with_run(context, answer, run, Permission::kRunRead,
           [answer, limit, cursor, state](const Cow<core::Run>& found) {
             // Tasks are only ever added at the end of their run, so a place in it is a stable cursor.
             Value::List items;
             for (std::uint64_t i = cursor.empty() ? 0 : cursor[0]; i < found->tasks.size(); ++i) {
               const auto index = static_cast<std::uint32_t>(i);
               if (!state.empty() && core::to_text(found->tasks[index].state) != state) continue;
               if (items.size() == limit) {
                 answer->list(items, make_cursor('t', {i}));
                 return;
               }
               items.push_back(core::task_view(*found, index));
             }
             answer->list(items, "");
           });
  return {};
}

Status show_task(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const RunId run, run_of(request));
  answer_task(context, answer, run, request.parameter("task"), Permission::kRunRead);
  return {};
}

Status list_attempts(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const RunId run, run_of(request));
  with_task(context, answer, run, request.parameter("task"), Permission::kRunRead,
            [answer](const core::Run& found, std::uint32_t index) {
              answer->list(core::attempts_view(found, index).as_list(), "");
            });
  return {};
}

// The permission was recorded before the act; this says that it took effect.
void record_decision(Context& context, const Deferred& answer, const core::Run& run, const std::string& task,
                     ControlTask::Action action) {
  if (action != ControlTask::APPROVE && action != ControlTask::REJECT) return;
  security::AuditEvent event = answer.audit_event();
  event.action = action == ControlTask::APPROVE ? "task.approve" : "task.reject";
  event.resource = "task/" + to_text(run.id) + "/" + task;
  event.name_space = run.workflow->namespace_name;
  event.details = Value::Map{{"workflow", run.definition().name}, {"started_by", run.principal}};
  (void)context.services.authorizer->audit().record(event);
}

Status check_control(const Deferred& answer, const core::Run& run, std::uint32_t index,
                     ControlTask::Action action) {
  if (core::is_terminal(run.state)) return Error(Code::WrongState, over_text(run.id, run.state));
  if (action != ControlTask::APPROVE && action != ControlTask::REJECT) return {};
  const Demand demand = demand_to_decide(run, index);
  return demand.role.empty() ? Status() : permit_demand(answer, run, demand);
}

template <ControlTask::Action action>
Status control(Context& context, Request& request, const DeferredPtr& answer) {
  return control_task(context, request, answer, action, Permission::kRunControl);
}

}  // namespace

Result<std::uint32_t> task_index(const core::Run& run, const std::string& task) {
  const std::uint32_t index = run.find(task);
  if (index != UINT32_MAX) return index;
  return Error(Code::TaskNotFound, "run " + to_text(run.id) + " has no task '" + task.substr(0, 128) + "'");
}

void with_task(Context& context, const DeferredPtr& answer, RunId run, const std::string& task,
               Permission permission, std::function<void(const core::Run&, std::uint32_t)> found) {
  with_run(context, answer, run, permission, [answer, task, found](const Cow<core::Run>& whole) {
    const Result<std::uint32_t> index = task_index(*whole, task);
    if (!index.ok()) return answer->problem(index.error());
    found(*whole, *index);
  });
}

void answer_task(Context& context, const DeferredPtr& answer, RunId run, const std::string& task,
                 Permission permission) {
  with_task(context, answer, run, task, permission, [answer](const core::Run& found, std::uint32_t index) {
    Value view = core::task_view(found, index);
    if (Value verdict = core::Verdicts(found).of_task(index); !verdict.is_null())
      view.set("verdict", std::move(verdict));
    answer->json(200, view);
  });
}

Status control_task(Context& context, Request& request, const DeferredPtr& answer, ControlTask::Action action,
                    Permission permission) {
  EZ_ASSIGN(const RunId run, run_of(request));
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  const std::string comment = fields.text("comment", kMaxCommentBytes);
  EZ_TRY(fields.done());
  const std::string task = request.parameter("task");
  core::pb::Command command;
  ControlTask& control = *command.mutable_control_task();
  control.set_run(run.value);
  control.set_task(task);
  control.set_action(action);
  control.set_principal(answer->principal());
  control.set_comment(comment);
  const auto done = [&context, answer, run, task, action, permission](const core::Reply&) {
    with_run(context, answer, run, permission, [&context, answer, task, action](const Cow<core::Run>& now) {
      record_decision(context, *answer, *now, task, action);
      const Result<std::uint32_t> at = task_index(*now, task);
      if (!at.ok()) return answer->problem(at.error());
      answer->json(200, core::task_view(*now, *at));
    });
  };
  with_task(context, answer, run, task, permission,
            [&context, answer, command, action, done](const core::Run& found, std::uint32_t index) {
              const Status allowed = check_control(*answer, found, index, action);
              if (!allowed.ok()) return answer->problem(allowed.error());
              propose(context, answer, command, done);
            });
  return {};
}

void add_task_routes(Router& router, Context& context) {
  const EndpointSpec endpoints[] = {
      {Method::kGet, "/v1/runs/{run}/tasks", Permission::kRunRead, "List the tasks of a run", list_tasks},
      {Method::kGet, "/v1/runs/{run}/tasks/{task}", Permission::kRunRead, "Show a task", show_task},
      {Method::kGet, "/v1/runs/{run}/tasks/{task}/attempts", Permission::kRunRead,
       "List the attempts of a task", list_attempts},
      {Method::kPost, "/v1/runs/{run}/tasks/{task}/retry", Permission::kRunControl, "Retry a task",
       retry_task},
      {Method::kPost, "/v1/runs/{run}/tasks/{task}/cancel", Permission::kRunControl, "Cancel a task",
       control<ControlTask::CANCEL>}};
  add_endpoints(router, context, endpoints);
}

}  // namespace ez::api
