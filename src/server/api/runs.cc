// Runs: start, list, show, control.
#include "api/context.h"
#include "api/follow_up_start.h"
#include "api/job_progress.h"
#include "api/merge_queue.h"
#include "api/outages.h"
#include "api/pauses.h"
#include "api/repositories.h"
#include "api/repository_check.h"
#include "api/run_list.h"
#include "api/run_starts.h"
#include "api/selection.h"
#include "api/task_control.h"
#include "base/fields.h"
#include "base/json.h"
#include "base/trace_context.h"
#include "core/view.h"
#include "engine/resume.h"
#include "models/gateway/gateway.h"
#include "orchestration/job_workflow.h"
#include "orchestration/own_workflows.h"
#include "orchestration/publishing.h"
#include "security/confinement.h"

namespace ez::api {
namespace {

using core::pb::ControlRun;
using security::Permission;

// The key of the body, or of the header Idempotency-Key.
void read_idempotency_key(const Request& request, Fields& fields, core::pb::StartRun& start) {
  std::string key = fields.line("idempotency_key", kMaxKeyBytes);
  if (const auto header = request.headers.find("idempotency-key")) {
    if (!key.empty() && key != *header)
      fields.fail("idempotency_key", "differs from the header Idempotency-Key");
    if (header->size() > kMaxKeyBytes) {
      fields.fail(Error(Code::RequestInvalid, "the header Idempotency-Key has more than " +
                                                  std::to_string(kMaxKeyBytes) + " bytes"));
    }
    key = *header;
  }
  if (!key.empty()) start.set_idempotency_key(std::move(key));
}

Status read_start_labels(Fields& fields, orchestration::Labels labels, core::pb::StartRun& start) {
  const Value given = fields.map("labels");
  for (const auto& [name, value] : given.as_map()) {
    if (!value.is_string()) return Error(Code::RequestInvalid, "labels: the values are texts");
    if (name.starts_with(orchestration::kReservedLabels))
      return Error(Code::InputInvalid, "labels: names that begin with ez/ are not for those who start runs");
    EZ_TRY(orchestration::set_label(labels, name, value.as_string()));
  }
  for (const auto& [name, value] : labels) {
    core::pb::Label* label = start.add_labels();
    label->set_name(name);
    label->set_value(value);
  }
  return {};
}

// For the follow-ups of a job, where there is room for it.
void note_branch(const orchestration::Workflow& workflow, const std::string& branch,
                 core::pb::StartRun& start) {
  if (!workflow.job.is_change() || workflow.base || !orchestration::is_label_value(branch) ||
      workflow.labels.size() + static_cast<std::size_t>(start.labels_size()) >= orchestration::kMaxLabels)
    return;
  core::pb::Label* label = start.add_labels();
  label->set_name(std::string(orchestration::kBranchLabel));
  label->set_value(branch);
}

void propose_start(Context& context, const StartOutcome& started, core::pb::StartRun start) {
  core::pb::Command command;
  *command.mutable_start_run() = std::move(start);
  context.services.engine.propose(std::move(command), [started](const Result<core::Reply>& reply) {
    if (reply.ok() && reply->error) return started(*reply->error);
    started(reply);
  });
}

void render_start(Context& context, const StartOutcome& started, std::function<void()> task) {
  if (!context.renders.post(std::move(task))) started(overloaded("too many answers wait to be written"));
}

void fetch_and_start(Context& context, const StartOutcome& started,
                     const std::shared_ptr<core::pb::StartRun>& start,
                     const agents::RunRepository& repository) {
  RepositoryServices* services = context.services.repositories;
  if (services == nullptr)
    return started(Error(Code::RepositoryInvalid, "this server fetches no repositories"));
  const bool taken = services->fetches.post([&context, services, started, start, repository] {
    if (services->stopping.cancelled()) return started(Error(Code::ShuttingDown, "the server stops"));
    const auto commit = services->mirrors.prepare(repository);
    if (!commit.ok()) return started(commit.error().in("repository"));
    start->set_start_commit(*commit);
    propose_start(context, started, std::move(*start));
  });
  if (!taken) started(overloaded("too many runs wait for their repositories"));
}

StartOutcome in_callers_shell(const DeferredPtr& answer, const StartOutcome& then) {
  return [answer, then](const Result<core::Reply>& reply) {
    if (reply.ok() && reply->created) answer->bind_to_shell(reply->run);
    then(reply);
  };
}

StartOutcome answer_start(const DeferredPtr& answer) {
  return [answer](const Result<core::Reply>& reply) {
    if (!reply.ok()) return answer->problem(reply.error());
    answer->responder().header("Location", "/v1/runs/" + to_text(reply->run));
    answer->json(reply->created ? 201 : 200, started_json(*reply));
  };
}

}  // namespace

Status begin_start(Context& context, const Request& request, const Value& body, const DeferredPtr& answer,
                   const StartOutcome& outcome, const orchestration::Labels& own_labels) {
  Fields fields(body);
  core::pb::StartRun start;
  start.set_workflow(fields.need_line("workflow", 63));
  if (orchestration::is_own_workflow(start.workflow()))
    fields.fail("workflow", orchestration::kStartedByServer);
  start.set_version(static_cast<std::uint32_t>(fields.number("version", 0, 0, UINT32_MAX)));
  const std::string name_space = fields.line("namespace", 63);
  start.set_namespace_(name_space.empty() ? std::string(request.name_space()) : name_space);
  const std::string priority = fields.line("priority", 16);
  if (!priority.empty()) {
    const auto parsed = orchestration::parse_priority(priority);
    if (!parsed) fields.fail("priority", "must be critical, high, normal, low or deferred");
    if (parsed) start.set_priority(static_cast<std::uint32_t>(*parsed) + 1);
  }
  EZ_TRY(read_start_labels(fields, own_labels, start));
  read_run_terms(fields, start);
  const Value inputs = fields.map("inputs");
  start.set_inputs(
      to_json(inputs));  // the same inputs give the same bytes: that is what an idempotency key compares
  if (start.inputs().size() > kMaxInputsBytes) {
    return Error(Code::PayloadTooLarge, "inputs: they have " + std::to_string(start.inputs().size()) +
                                            " bytes; at most " + std::to_string(kMaxInputsBytes) +
                                            " are allowed");
  }
  read_idempotency_key(request, fields, start);
  if (const auto caller = parse_traceparent(request.headers.find("traceparent").value_or("")))
    start.set_traceparent(traceparent_text(*caller));
  const bool with_changes = fields.flag("with_changes", false);
  EZ_TRY(fields.done());
  EZ_TRY(answer->permit(Permission::kRunStart, start.namespace_(),
                        security::Object{start.workflow(), answer->principal()}));
  start.set_principal(answer->principal());
  start.set_client(answer->caller().client);

  // Shared by the steps, which copy what they hold; the last one takes it.
  const auto shared = std::make_shared<core::pb::StartRun>(std::move(start));
  context.services.engine.read([&context, answer, started = in_callers_shell(answer, outcome), shared, inputs,
                                with_changes](const core::State& state) {
    const core::pb::StartRun& wanted = *shared;
    // A repeated request is answered with its run even when the repository has gone meanwhile.
    const bool repeated = !wanted.idempotency_key().empty() &&
                          state.idempotency.contains(wanted.namespace_() + "/" + wanted.idempotency_key());
    const auto workflow = state.find_workflow(wanted.namespace_(), wanted.workflow(), wanted.version());
    const bool raises = workflow && raises_budget(wanted, *workflow->definition);
    // Core names what is wrong, but knows nothing of the disk.
    const bool looks = !repeated && workflow && names_repositories(*workflow);
    if (!raises && !looks) return propose_start(context, started, std::move(*shared));
    render_start(
        context, started, [&context, answer, started, shared, workflow, inputs, with_changes, raises, looks] {
          const security::Object object{shared->workflow(), answer->principal()};
          const Status may =
              raises ? answer->permit(Permission::kBudgetRaise, shared->namespace_(), object) : Status();
          if (!may.ok()) return started(may.error());
          if (!looks) return propose_start(context, started, std::move(*shared));
          const auto point =
              check_start(workflow, inputs, with_changes,
                          security::roots_for(answer->principal(), context.services.repository_roots));
          if (!point.ok()) return started(point.error());
          if (point->to_fetch) return fetch_and_start(context, started, shared, *point->to_fetch);
          shared->set_start_commit(point->commit);
          if (!workflow->definition->goal.is_null())
            shared->set_goal_sources(to_json(Value(Value::Map{{"base", point->base}})));
          note_branch(*workflow->definition, point->base, *shared);
          // A run that takes this one up begins with the same changes.
          if (point->with_changes) shared->set_resume_base(point->commit);
          propose_start(context, started, std::move(*shared));
        });
  });
  return {};
}

namespace {

Status start_run(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  return begin_start(context, request, body, answer, answer_start(answer));
}

Status list(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(RunListRequest list, read_run_list(request));
  list_runs(context, answer, std::move(list));
  return {};
}

Status show_run(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace", "tasks"}));
  EZ_ASSIGN(const RunId run, run_of(request));
  const std::string* tasks = request.query.find("tasks");
  if (tasks != nullptr && *tasks != "true" && *tasks != "false") {
    return Error(Code::RequestInvalid, "tasks: must be true or false");
  }
  const bool with_tasks = tasks == nullptr || *tasks == "true";
  with_pauses(context, [&context, answer, run, with_tasks](const core::PauseBoard& board) {
    with_run(context, answer, run, Permission::kRunRead,
             [&context, answer, with_tasks, board](const Cow<core::Run>& found) {
               with_merge_queue(context, answer, found,
                                [=, &context](const Cow<core::Run>& logged, Value queue) {
                                  const Cow<core::Run> seen = with_unlogged_outage(context, logged);
                                  Value view = with_tasks ? core::run_view(*seen) : core::run_summary(*seen);
                                  if (!with_tasks) view.set("inputs", seen->inputs);
                                  add_held_by(view, board, *seen);
                                  view.set("job_progress", progress_of(context.services, *seen));
                                  view.set("merge_queue", std::move(queue));
                                  answer->json(200, view);
                                });
             });
  });
  return {};
}

void answer_summary(Context& context, const DeferredPtr& answer, RunId run) {
  with_run(context, answer, run, Permission::kRunControl,
           [answer](const Cow<core::Run>& found) { answer->json(200, core::run_summary(*found)); });
}

void propose_control(Context& context, const DeferredPtr& answer, RunId run, ControlRun::Action action,
                     const std::string& comment) {
  // What its calls of models do not need just now would count as spent with the end of the run.
  if (action == ControlRun::CANCEL && context.services.gateway != nullptr) {
    context.services.gateway->ledger().give_back(run);
  }
  core::pb::Command command;
  ControlRun& control = *command.mutable_control_run();
  control.set_run(run.value);
  control.set_action(action);
  control.set_principal(answer->principal());
  control.set_comment(comment);
  propose(context, answer, std::move(command), [&context, answer, run, action](const core::Reply&) {
    if (action == ControlRun::RESUME || action == ControlRun::RETRY) answer->bind_to_shell(run);
    answer_summary(context, answer, run);
  });
}

template <ControlRun::Action action>
Status control_run(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const RunId run, run_of(request));
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  const std::string comment = fields.text("comment", kMaxCommentBytes);
  EZ_TRY(fields.done());
  with_run(
      context, answer, run, Permission::kRunControl,
      [&context, answer, run, comment](const Cow<core::Run>& found) {
        if (!core::is_terminal(found->state)) return propose_control(context, answer, run, action, comment);
        if (action == ControlRun::CANCEL && found->state == core::RunState::kCancelled) {
          return answer_summary(context, answer, run);  // a repeated cancel
        }
        const bool can_go_on = action == ControlRun::RESUME && found->state != core::RunState::kSucceeded;
        answer->problem(Error(Code::WrongState, over_text(run, found->state),
                              can_go_on ? "`ez retry " + to_text(run) + "` goes on with its work." : ""));
      });
  return {};
}

struct RunRetry {
  std::string checkpoint;
  std::vector<std::string> tasks;
  bool redo = true;
  std::string comment;
};

Result<core::pb::StartRun> retry_start(const Context& context, const Deferred& caller, const core::Run& run,
                                       const RunRetry& retry) {
  EZ_TRY(caller.permit(Permission::kRunStart, run.workflow->namespace_name,
                       security::Object{object_of(run).workflow, caller.principal()}));
  if (retry.tasks.empty() && retry.checkpoint.empty()) return go_on_command(context.services, run);
  if (retry.tasks.empty()) return engine::resume_command(run, retry.checkpoint);
  if (!core::is_terminal(run.state))
    return Error(Code::WrongState, to_text(run.id) + " is still live", "Retry its tasks one by one.");
  if (retry.comment.empty()) return engine::restart_command(run, retry.tasks, retry.redo);
  EZ_ASSIGN(FollowUpStart start,
            follow_up_command(context.services, run, retry.tasks, retry.redo, {retry.comment, {}, {}}));
  return std::move(start.command);
}

Status permit_limits(const Deferred& caller, const core::Run& run, const core::pb::StartRun& asked) {
  if (asked.has_terms() && !core::is_terminal(run.state)) {
    return Error(Code::WrongState, to_text(run.id) + " is still live, and keeps its budget and deadline",
                 "Raise them with `ez budget " + to_text(run.id) + " --add USD --extend TIME`.");
  }
  if (!raises_budget(asked, run.definition())) return {};
  return caller.permit(Permission::kBudgetRaise, run.workflow->namespace_name,
                       security::Object{object_of(run).workflow, caller.principal()});
}

// Of a live run: its paused tasks try again. Of a finished one: a new run that keeps what was done.
Status retry_run(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const RunId run, run_of(request));
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  const std::string comment = fields.text("comment", kMaxCommentBytes);
  const std::string checkpoint = fields.line("checkpoint", 128);
  const std::vector<std::string> tasks = fields.lines("tasks", kMaxRestartTasks, 128);
  const std::string mode = read_restart_mode(fields);
  if (!tasks.empty() && !checkpoint.empty()) fields.fail("tasks", "does not go with checkpoint");
  if (tasks.empty() && !mode.empty()) fields.fail("mode", "has a meaning only together with tasks");
  core::pb::StartRun asked;
  read_idempotency_key(request, fields, asked);
  read_run_limits(fields, asked);
  EZ_TRY(fields.done());
  const RunRetry retry{checkpoint, tasks, mode != "keep", comment};
  with_run(context, answer, run, Permission::kRunControl, [=, &context](const Cow<core::Run>& found) {
    if (const Status may = permit_limits(*answer, *found, asked); !may.ok())
      return answer->problem(may.error());
    if (!core::is_terminal(found->state) && retry.checkpoint.empty() && retry.tasks.empty())
      return propose_control(context, answer, run, ControlRun::RETRY, retry.comment);
    transfer(context, answer, [=, &context] {
      auto start = retry_start(context, *answer, *found, retry);
      if (!start.ok()) return answer->problem(start.error());
      start->MergeFrom(asked);
      start->set_principal(answer->principal());
      start->set_client(answer->caller().client);
      propose_start(context, in_callers_shell(answer, answer_start(answer)), std::move(start).value());
    });
  });
  return {};
}

Status list_artifacts(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace", "limit", "cursor"}));
  EZ_ASSIGN(const RunId run, run_of(request));
  EZ_ASSIGN(const std::size_t limit, list_limit(request));
  EZ_ASSIGN(const std::vector<std::uint64_t> cursor, read_cursor('f', request, 2));
  with_run(context, answer, run, Permission::kRunRead, [answer, limit, cursor](const Cow<core::Run>& found) {
    // By task and place in its list: what comes later never changes the order of what was shown.
    std::uint64_t task = cursor.empty() ? 0 : cursor[0];
    std::uint64_t place = cursor.empty() ? 0 : cursor[1];
    Value::List items;
    for (; task < found->tasks.size(); ++task, place = 0) {
      const core::Task& at = found->tasks[static_cast<std::uint32_t>(task)];
      for (; place < at.get().artifacts.size(); ++place) {
        if (items.size() == limit) {
          answer->list(items, make_cursor('f', {task, place}));
          return;
        }
        const core::Artifact& artifact = at.get().artifacts[place];
        items.push_back(Value(Value::Map{{"task", Value(found->key_of(at))},
                                         {"name", Value(artifact.name)},
                                         {"sha256", Value(artifact.sha256)},
                                         {"size", Value(static_cast<std::int64_t>(artifact.size))}}));
      }
    }
    answer->list(items, "");
  });
  return {};
}

}  // namespace

void add_run_routes(Router& router, Context& context) {
  constexpr std::uint64_t kStartBody = 2 * kMaxInputsBytes;
  const EndpointSpec endpoints[] = {
      {Method::kPost, "/v1/runs", Permission::kRunStart, "Start a run", start_run, kStartBody,
       BodyMode::kMemory, /*asks_again=*/true},
      {Method::kGet, "/v1/runs", Permission::kRunRead, "List runs", list},
      {Method::kGet, "/v1/runs/{run}", Permission::kRunRead, "Show a run", show_run},
      {Method::kPost, "/v1/runs/{run}/cancel", Permission::kRunControl, "Cancel a run",
       control_run<ControlRun::CANCEL>},
      {Method::kPost, "/v1/runs/{run}/pause", Permission::kRunControl, "Pause a run",
       control_run<ControlRun::PAUSE>},
      {Method::kPost, "/v1/runs/{run}/resume", Permission::kRunControl, "Resume a paused run",
       control_run<ControlRun::RESUME>},
      {Method::kPost, "/v1/runs/{run}/retry", Permission::kRunControl,
       "Retry the paused tasks of a live run, or take up a finished one", retry_run},
      {Method::kGet, "/v1/runs/{run}/artifacts", Permission::kRunRead, "List the artifacts of a run",
       list_artifacts}};
  add_endpoints(router, context, endpoints);
}

}  // namespace ez::api
