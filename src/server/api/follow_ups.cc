#include "api/follow_ups.h"

#include "api/conversations.h"
#include "api/follow_up_start.h"
#include "api/job_list.h"
#include "api/mcp_calls.h"
#include "api/selection.h"
#include "base/ascii.h"
#include "base/fields.h"
#include "base/future.h"
#include "base/json.h"
#include "base/sha256.h"
#include "config/network_list.h"
#include "config/usual_budget.h"
#include "core/conversation.h"
#include "models/gateway/gateway.h"
#include "orchestration/file/agent_network.h"
#include "orchestration/publishing.h"
#include "protocol/session.h"

namespace ez::api {
namespace {

using security::Permission;

constexpr std::size_t kMaxFollowUpBytes = 64 * 1024;
constexpr std::size_t kMaxAttachedFiles = 20;
constexpr std::size_t kMaxAttachedName = 200;
constexpr std::size_t kMaxFollowUpHostBytes = 300;
constexpr std::size_t kMaxCheckoutBytes = 4'096;

Status check_job_stands(const core::Run& run, const Deferred& caller, bool interrupts) {
  const std::string id = to_text(run.id);
  if (!engine::is_job(run)) {
    return Error(Code::WrongState, id + " is no job of `ez do`",
                 run.goal ? "`ez goal change " + id + " TEXT` changes a goal."
                          : "`ez retry " + id + " TASK --redo -m TEXT` sends one of its tasks back.");
  }
  if (core::is_terminal(run.state)) return {};
  const bool is_paused = run.state == core::RunState::kPaused;
  if (is_paused && !caller.caller().client.empty())
    return Error(Code::WrongState, id + " is paused", "Only the user can resume it or raise its budget.");
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    const core::Task& task = run.tasks[i];
    if (run.key_of(task) == orchestration::kOpenTask &&
        (task.state == core::TaskState::kSucceeded ||
         (interrupts && task.attempt > 0 && !core::waits_for_person(task.state))))
      return Error(Code::WrongState, id + " follows its pull request",
                   "Cancel the run first, or go on in the pull request.");
    const bool stands = core::is_terminal(task.state) || core::waits_for_person(task.state) ||
                        task.state == core::TaskState::kWaiting || task.state == core::TaskState::kQuestion;
    // A follow-up would not continue the work of a batch.
    const bool may_stop = interrupts && task.instance == core::kNoInstance;
    if (!may_stop && (task.fence.valid() || (!stands && !is_paused))) {
      return Error(Code::WrongState, id + " is still working",
                   "Wait until it ends; `ez tell " + id + " TASK TEXT` reaches an agent at work.");
    }
  }
  return {};
}

// A follow-up answers the open questions, and its hosts change what the workflow allows.
Status permit_answers_and_hosts(const Deferred& caller, const core::Run& run,
                                const engine::FollowUp& follow_up) {
  const std::string& name_space = run.workflow->namespace_name;
  for (std::uint32_t i = 0; i < run.tasks.size() && run.principal != caller.principal(); ++i) {
    if (core::has_open_question(run.tasks[i]))
      EZ_TRY(caller.permit(Permission::kApprovalDecide, name_space, object_of(run)));
  }
  if (follow_up.network.empty()) return {};
  if (!caller.caller().client.empty())
    return Error(Code::PermissionDenied, "only the user can allow a host",
                 "Ask the user to run `ez do --continue --network HOST`.");
  return caller.permit(Permission::kWorkflowWrite, name_space, object_of(run));
}

// A calling agent's run counts against its limit, and a call that it repeats starts one run.
void mark_as_of_client(core::pb::StartRun& start, const std::string& digest) {
  start.set_idempotency_key("follow-up-" + std::to_string(start.resumed_from()) + "-" +
                            sha256_hex(start.principal() + digest));
  const Value labels = AgentStarts::labels();
  for (const auto& [name, value] : labels.as_map()) {
    core::pb::Label* label = start.add_labels();
    label->set_name(name);
    label->set_value(value.as_string());
  }
}

Result<FollowUpStart> permitted_follow_up(const Services& services, const Deferred& caller,
                                          const core::Run& run, FollowUpOrder order) {
  const std::string& name_space = run.workflow->namespace_name;
  const security::Object object{object_of(run).workflow, caller.principal()};
  EZ_TRY(caller.permit(Permission::kRunStart, name_space, object));
  EZ_TRY(permit_calling_agent(caller, run, core::pb::Said::TELL));
  EZ_TRY(permit_answers_and_hosts(caller, run, order.follow_up));
  EZ_TRY(check_job_stands(run, caller, order.interrupts));
  if (!order.follow_up.files.empty()) EZ_TRY(caller.permit(Permission::kArtifactRead, name_space));
  for (core::Artifact& file : order.follow_up.files) {
    EZ_ASSIGN(const storage::BlobInfo stored, services.blobs.stat(file.sha256));
    file.size = stored.bytes;
  }
  const auto tasks = order.task.empty() ? engine::tasks_to_follow_up(run) : std::vector{order.task};
  const std::uint32_t first = tasks.empty() ? UINT32_MAX : run.find(tasks.front());
  if (first == UINT32_MAX || !engine::can_follow_up(run, run.tasks[first]))
    return Error(Code::TaskNotFound, to_text(run.id) + " has no such task of an agent");
  core::pb::StartRun asked;
  *asked.mutable_terms() = order.terms;
  if (raises_budget(asked, run.definition()))
    EZ_TRY(caller.permit(Permission::kBudgetRaise, name_space, object));
  FollowUpStart made;
  if (order.closes) {
    EZ_ASSIGN(made.command, closing_command(services, run));
  } else {
    EZ_ASSIGN(made, follow_up_command(services, run, tasks, true, order.follow_up, order.checkout));
  }
  core::pb::StartRun& start = made.command;
  start.mutable_terms()->set_budget_microusd(run.budget_microusd != 0 ? run.granted_microusd()
                                                                      : config::kUsualBudgetMicrousd);
  start.mutable_terms()->MergeFrom(order.terms);
  start.set_principal(caller.principal());
  start.set_client(caller.caller().client);
  if (!start.client().empty()) mark_as_of_client(start, order.digest);
  return made;
}

Status admit_follow_up_of_client(Context& context, const DeferredPtr& caller,
                                 const core::pb::StartRun& start) {
  if (start.client().empty() || !context.mcp_calls) return {};
  const std::string earlier = to_text(RunId{start.resumed_from()});
  EZ_ASSIGN(const Value job, job_with_run(context, *caller, RunId{start.resumed_from()}));
  const std::string newest(job.string_or("run", earlier));
  const auto ask = [&](auto done) {
    context.services.engine.read([&, caller, done](const core::State& state) {
      // It would lack the work of that run.
      if (newest != earlier &&
          !state.idempotency.contains(start.namespace_() + "/" + start.idempotency_key()))
        return done(Error(Code::WrongState, "the job of " + earlier + " goes on from " + newest,
                          "Send the message to " + newest + "."));
      const Status room = context.mcp_calls->starts().admit(
          state, {start.principal(), start.namespace_() + "/" + start.idempotency_key(), caller});
      done(room.ok() ? Result<bool>(true) : room.error());
    });
  };
  EZ_TRY(future_of<bool>(ask).get());
  return {};
}

void cancel_for_follow_up(Context& context, const Deferred& caller, RunId earlier, RunId later) {
  if (context.services.gateway != nullptr) context.services.gateway->ledger().give_back(earlier);
  core::pb::Command cancel;
  core::pb::ControlRun& control = *cancel.mutable_control_run();
  control.set_run(earlier.value);
  control.set_action(core::pb::ControlRun::CANCEL);
  control.set_principal(caller.principal());
  control.set_comment(to_text(later) + " continues it");
  (void)propose_and_wait(context, std::move(cancel));  // it may have ended meanwhile
}

Status create_follow_up(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const RunId run, run_of(request));
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  const bool closes = fields.flag("without_agents", false);
  EZ_ASSIGN(FollowUpOrder order, closes ? FollowUpOrder() : read_follow_up(fields));
  EZ_TRY(fields.done());
  order.closes = closes;
  order.digest = sha256_hex(to_json(body));
  with_run(context, answer, run, Permission::kRunControl,
           [&context, answer, order](const Cow<core::Run>& found) {
             transfer(context, answer, [&context, answer, order, found] {
               const Result<Value> started = start_follow_up(context, answer, *found, order);
               answer->result(started.ok() && started->bool_or("created", false) ? 201 : 200, started);
             });
           });
  return {};
}

}  // namespace

Result<FollowUpOrder> read_follow_up(Fields& fields) {
  FollowUpOrder order;
  order.follow_up.text = strip(fields.text("text", kMaxFollowUpBytes));
  if (order.follow_up.text.empty()) fields.fail("text", "is empty");
  order.task = fields.line("task", 128);
  order.checkout = fields.line("checkout", kMaxCheckoutBytes);
  for (const Value& file : fields.list("files", kMaxAttachedFiles)) {
    if (!file.is_map()) return Error(Code::RequestInvalid, "files: must be a list of objects");
    Fields of_file(file, "files");
    const core::Artifact read{of_file.need_line("name", kMaxAttachedName), of_file.sha256("sha256"), 0};
    if (!protocol::is_safe_path(read.name) || read.name.find('/') != std::string::npos ||
        read.name == protocol::kSessionArtifact)
      of_file.fail("name", "must be the name of a file, without a folder");
    if (read.sha256.empty()) of_file.fail("sha256", "is required");
    EZ_TRY(of_file.done());
    order.follow_up.files.push_back(read);
  }
  order.follow_up.network = fields.lines("network", config::kMaxNetworkEntries, kMaxFollowUpHostBytes);
  for (const std::string& entry : order.follow_up.network) {
    const std::string problem =
        entry == "none" ? "a follow-up can only add hosts" : orchestration::agent_network_problem(entry);
    if (!problem.empty()) fields.fail("network", entry + ": " + problem);
  }
  core::pb::StartRun with_terms;
  read_run_terms(fields, with_terms);
  EZ_TRY(fields.done());
  order.terms = with_terms.terms();
  return order;
}

Result<core::Reply> propose_and_wait(Context& context, core::pb::Command command) {
  const auto ask = [&](auto done) { context.services.engine.propose(std::move(command), std::move(done)); };
  EZ_ASSIGN(const core::Reply reply, future_of<core::Reply>(ask).get());
  if (reply.error) return *reply.error;
  return reply;
}

// The earlier run ends only once the new one exists.
Result<Value> start_follow_up(Context& context, const DeferredPtr& caller, const core::Run& run,
                              const FollowUpOrder& order) {
  EZ_ASSIGN(const FollowUpStart made, permitted_follow_up(context.services, *caller, run, order));
  EZ_TRY(admit_follow_up_of_client(context, caller, made.command));
  core::pb::Command command;
  *command.mutable_start_run() = made.command;
  const auto ask = [&](auto done) {
    context.services.engine.propose(std::move(command), [caller, done](const Result<core::Reply>& reply) {
      // On the engine's loop, so that no other worker gets its tasks first.
      if (reply.ok() && !reply->error && reply->created) caller->bind_to_shell(reply->run);
      done(reply);
    });
  };
  EZ_ASSIGN(const core::Reply reply, future_of<core::Reply>(ask).get());
  if (reply.error) return *reply.error;
  if (!core::is_terminal(run.state)) cancel_for_follow_up(context, *caller, run.id, reply.run);
  caller->responder().header("Location", "/v1/runs/" + to_text(reply.run));
  return Value(Value::Map{{"run", to_text(reply.run)},
                          {"created", reply.created},
                          {"base", made.command.start_commit()},
                          {"notes", Value::List(made.notes.begin(), made.notes.end())}});
}

void add_follow_up_routes(Router& router, Context& context) {
  add_route(router, context,
            {Method::kPost, "/v1/runs/{run}/follow-ups", Permission::kRunControl,
             "Continue a job with a message", create_follow_up, kMaxFollowUpBody});
}

}  // namespace ez::api
