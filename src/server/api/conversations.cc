// Talking to agents: their questions, answers, messages, and the call with which workers fetch these.
#include "api/conversations.h"
#include "api/actions.h"
#include "api/author_reports.h"
#include "api/context.h"
#include "api/kept_answers.h"
#include "api/live_agents.h"
#include "api/task_control.h"
#include "base/fields.h"
#include "base/json.h"
#include "core/conversation.h"
#include "core/limit_stop.h"
#include "orchestration/file/agent_network.h"
#include "security/lease_keys.h"
#include "security/sealed_input.h"

namespace ez::api {
namespace {

using core::pb::Said;
using security::Permission;

constexpr std::size_t kMaxAgentReportBytes = 1'000;

bool has_questions(const core::Run& run) {
  if (run.counts[static_cast<int>(core::TaskState::kQuestion)] > 0) return true;
  if (run.counts[static_cast<int>(core::TaskState::kPaused)] == 0) return false;
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    if (core::has_open_question(run.tasks[i])) return true;
  }
  return false;
}

// The cursor names the first question that was not shown.
void send_questions(Deferred& answer, const std::vector<Cow<core::Run>>& runs, std::size_t limit,
                    const std::vector<std::uint64_t>& cursor) {
  Value::List items;
  for (const Cow<core::Run>& run : runs) {
    for (std::uint32_t i = 0; i < run->tasks.size(); ++i) {
      Value item = core::question_view(run->tasks[i]);
      if (item.is_null() || (!cursor.empty() && run->id.value == cursor[0] && i < cursor[1])) continue;
      if (items.size() == limit) {
        answer.list(items, make_cursor('q', {run->id.value, i}));
        return;
      }
      if (!answer.may(Permission::kRunRead, run->workflow->namespace_name, object_of(*run))) break;
      const std::string_view owner = run->definition_of(run->tasks[i]).texts.string_or("owner", "");
      item.set("run", to_text(run->id));
      item.set("workflow", run->definition().name);
      item.set("task", run->key_of(run->tasks[i]));
      item.set("owner", owner.empty() ? Value() : Value(owner));
      items.push_back(std::move(item));
    }
  }
  answer.list(items, runs.size() > limit ? make_cursor('q', {runs.back()->id.value, UINT32_MAX}) : "");
}

Status list_questions(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace", "limit", "cursor"}));
  EZ_ASSIGN(const std::size_t limit, list_limit(request));
  EZ_ASSIGN(const std::vector<std::uint64_t> cursor, read_cursor('q', request, 2));
  scan_live(
      context, RunId{cursor.empty() ? 0 : cursor[0] + 1}, limit + 1,
      [name_space = std::string(request.name_space())](const core::Run& run) {
        return (name_space == "*" || run.workflow->namespace_name == name_space) && has_questions(run);
      },
      [&context, answer, limit, cursor](std::vector<Cow<core::Run>> runs) {
        render(context, answer, [answer, limit, cursor, found = std::move(runs)] {
          send_questions(*answer, found, limit, cursor);
        });
      });
  return {};
}

Value conversation_view(const core::Task& task, const LiveAgents::Report& live) {
  const std::int64_t heard = std::max<std::int64_t>(live.heard, core::conversation_of(task).heard());
  Value::List items = core::said_view(task, 0);
  for (Value& item : items) item.set("heard", item.int_or("number", 0) <= heard);
  return Value::Map{{"state", core::to_text(task.state)},
                    {"attempt", std::int64_t{task.attempt}},
                    {"question", core::question_view(task)},
                    {"taken_by", live.taken_by.empty() ? Value() : Value(live.taken_by)},
                    {"silence", live.silence.empty() ? Value() : Value(live.silence)},
                    {"items", std::move(items)}};
}

Status show_conversation(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace"}));
  EZ_ASSIGN(const RunId run, run_of(request));
  with_task(context, answer, run, request.parameter("task"), Permission::kRunRead,
            [&context, answer](const core::Run& found, std::uint32_t index) {
              const core::Task& task = found.tasks[index];
              const auto live = context.live_agents->find(task.fence);
              answer->json(200, conversation_view(task, live.value_or(LiveAgents::Report())));
            });
  return {};
}

// Binds the answer to the question that was looked at, since the next one may be about a host.
Status permit_answer_of_client(const core::Task& task, core::pb::TellTask& said) {
  const core::pb::Question& question = core::conversation_of(task).question();
  if (said.question() == 0) said.set_question(question.number());
  if (!core::has_open_question(task) || said.question() != question.number())
    return Error(Code::WrongState, "task " + said.task() + " has no such open question");
  if (orchestration::hosts_in_question(question.text()).empty()) return {};
  return Error(Code::PermissionDenied, "only the user can allow or refuse a host",
               "Ask the user to run `ez answer`.");
}

Status propose_said(Context& context, const DeferredPtr& answer, const core::Run& run,
                    core::pb::TellTask said) {
  EZ_ASSIGN(const std::uint32_t index, task_index(run, said.task()));
  if (core::is_terminal(run.state)) return Error(Code::WrongState, over_text(run.id, run.state));
  const Fence fence = run.tasks[index].fence;
  if (const auto author = context.services.authors->find(run, index);
      author && !author->report.listens && run.tasks[index].state == core::TaskState::kRunning)
    return Error(Code::WrongState, "task " + said.task() + " has no agent at work any more",
                 "`ez do --run " + to_text(run.id) + " TEXT` reaches the author of a job at any time.");
  const Value view(Value::Map{{"run", to_text(run.id)}, {"task", said.task()}});
  EZ_ASSIGN(core::pb::Command command, permitted_said(context, *answer, run, std::move(said)));
  propose(context, answer, std::move(command), [&context, answer, fence, view](const core::Reply& reply) {
    context.live_agents->told(fence, reply.said);
    Value numbered = view;
    numbered.set("number", std::int64_t{reply.said});
    answer->json(200, numbered);
  });
  return {};
}

void admit_said(Context& context, const DeferredPtr& answer, const Result<Cow<core::Run>>& found,
                const core::pb::TellTask& said) {
  Permission permission = Permission::kRunControl;
  if (found.ok() && said.kind() == Said::ANSWER)
    permission =
        permission_to_answer(*context.services.authorizer, answer->question(permission, ""), **found);
  if (!answer->admit_run(RunId{said.run()}, found, permission)) return;
  if (const Status sent = propose_said(context, answer, **found, said); !sent.ok())
    answer->problem(sent.error());
}

Said::Kind read_said_kind(Fields& fields) {
  const std::string name = fields.line("kind", 16);
  for (const Said::Kind kind : {Said::TELL, Said::TAKE, Said::COMMAND, Said::BACK}) {
    if (name.empty() || name == core::to_text(kind)) return kind;
  }
  fields.fail("kind", "must be tell, take, command or back");
  return Said::TELL;
}

template <bool answers>
Status say_to_task(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const RunId run, run_of(request));
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  core::pb::TellTask said;
  said.set_run(run.value);
  said.set_task(request.parameter("task"));
  said.set_principal(answer->principal());
  said.set_kind(answers ? Said::ANSWER : read_said_kind(fields));
  said.set_text(fields.text("text", core::kMaxSaidBytes));
  if (answers) said.set_question(static_cast<std::uint32_t>(fields.number("question", 0, 1, INT32_MAX)));
  if (said.text().find_first_not_of(" \t\r\n") == std::string::npos && said.kind() != Said::TAKE &&
      said.kind() != Said::BACK)
    fields.fail("text", "is empty");
  EZ_TRY(fields.done());
  context.services.engine.find_run(run, [&context, answer, said](const Result<Cow<core::Run>>& found) {
    render(context, answer, [&context, answer, said, found] { admit_said(context, answer, found, said); });
  });
  return {};
}

Value news_for_worker(Context& context, const core::Task& task, const LiveAgents::Report& report) {
  models::Ledger& ledger = context.services.gateway->ledger();
  const models::AccountPtr account = report.guest ? nullptr : ledger.known(task.fence);
  const models::Ledger::Total total = account ? ledger.total(account) : models::Ledger::Total();
  return Value::Map{{"said", core::said_view(task, report.heard)},
                    {"held", !report.guest && context.live_agents->renew(task.fence, report)},
                    {"calls", static_cast<std::int64_t>(total.sum.calls + total.refused)},
                    {"under_way", static_cast<std::int64_t>(total.under_way)},
                    {"server", context.started_ms}};
}

// The gateway knows what the next call needs. A subscription's calls need nothing in advance.
void answer_with_spare(Context& context, const DeferredPtr& answer, Fence fence, const Value& news,
                       std::optional<std::int64_t> beside_subscriptions) {
  const auto respond = [answer, news, beside_subscriptions](std::optional<std::int64_t> spare) {
    Value all = news;
    if (!spare) spare = beside_subscriptions;
    if (spare) all.set("spare_microusd", std::max<std::int64_t>(*spare, 0));
    answer->json(200, all);
  };
  models::Ledger& ledger = context.services.gateway->ledger();
  const models::AccountPtr account = ledger.known(fence);
  if (!account) return respond(std::nullopt);
  ledger.spare(account, respond);
}

Status exchange_with_worker(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body, "", false);  // a newer worker may say more
  const std::string key = fields.need_line("key", 256);
  LiveAgents::Report report;
  report.heard = fields.number("heard", 0, 0, INT32_MAX);
  report.guest = fields.flag("guest", false);
  report.steerable = fields.flag("steerable", false);
  report.hold = fields.flag("hold", false);
  report.silence = fields.text("silence", kMaxAgentReportBytes);
  report.taken_by = fields.text("taken_by", kMaxAgentReportBytes);
  EZ_TRY(fields.done());
  const Error stale(Code::LeaseStale, "the lease of this key has ended");
  if (context.services.gateway == nullptr) return stale;
  const auto named = context.services.lease_keys->read(key);
  if (!named) return stale;
  context.services.engine.read(
      [&context, answer, report, stale, fence = named->fence](const core::State& state) {
        const auto lease = state.leases.find(fence);
        if (lease == state.leases.end() || lease->second.cancelled) return answer->problem(stale);
        const core::Run& run = *state.find_run(lease->second.run);
        render(context, answer,
               [&context, answer, report, task = core::Task(run.tasks[lease->second.task]),
                deadline_ms = run.deadline_ms, room = core::room_beside_subscriptions(state, run)] {
                 Value news = news_for_worker(context, task, report);
                 if (deadline_ms != 0)
                   news.set("until_deadline_ms",
                            std::max<std::int64_t>(deadline_ms - context.services.clock.now_ms(), 0));
                 answer_with_spare(context, answer, task.fence, news, room);
               });
      });
  return {};
}

}  // namespace

// An agent can be told to print the secrets that it sees, or to write code that a later task runs with them.
Status permit_calling_agent(const Deferred& answer, const core::Run& run, Said::Kind kind) {
  if (answer.caller().client.empty()) return {};
  if (kind != Said::TELL && kind != Said::ANSWER) return permit_demand(answer, run, demand_to_take_over(run));
  bool has_secrets = to_json(run.inputs).find(security::kSealedInputPrefix) != std::string::npos;
  // The tasks that a goal has yet to plan get the secrets of its file.
  const auto& definition =
      run.workflow->registered ? *run.workflow->registered->definition : run.definition();
  for (const auto& task : definition.tasks) has_secrets = has_secrets || !task.secrets.empty();
  if (!has_secrets) return {};
  const Status may = permit_demand(answer, run, {Permission::kSecretRead, object_of(run)});
  if (may.ok()) return {};
  return Error(may.error().code(), to_text(run.id) + " uses secrets, and " + may.error().message(),
               std::string(may.error().hint()));
}

Result<core::pb::Command> permitted_said(Context& context, const Deferred& caller, const core::Run& run,
                                         core::pb::TellTask said) {
  const std::uint32_t index = run.find(said.task());
  EZ_TRY(permit_calling_agent(caller, run, said.kind()));
  if (said.kind() == Said::ANSWER && !caller.caller().client.empty())
    EZ_TRY(permit_answer_of_client(run.tasks[index], said));
  const Fence fence = run.tasks[index].fence;
  const auto live = context.live_agents->find(fence);
  if (said.kind() == Said::TAKE || said.kind() == Said::COMMAND) {
    EZ_TRY(permit_demand(caller, run, demand_to_take_over(run)));
    if (!live)
      return Error(Code::WrongState, "task " + said.task() + " has no agent at work that can be stopped");
  }
  if (live) said.set_heard(static_cast<std::uint32_t>(live->heard));
  security::AuditEvent event = caller.audit_event();
  event.action = "task." + std::string(core::to_text(said.kind()));
  event.resource = "task/" + to_text(run.id) + "/" + said.task();
  event.name_space = run.workflow->namespace_name;
  EZ_TRY(context.services.authorizer->audit().record(event));
  core::pb::Command command;
  *command.mutable_tell_task() = std::move(said);
  return command;
}

void add_conversation_routes(Router& router, Context& context) {
  context.live_agents = std::make_shared<LiveAgents>(context.services.clock);
  const Services& services = context.services;
  context.kept_answers = std::make_shared<KeptAnswers>(
      services.clock, services.gateway == nullptr
                          ? nullptr
                          : std::make_shared<AnswerFiles>(services.data_dir / "answers", services.data_keys));
  const EndpointSpec endpoints[] = {
      {Method::kGet, "/v1/questions", Permission::kRunRead, "List what agents ask", list_questions},
      // Its permission depends on whose run it is.
      {Method::kPost, "/v1/runs/{run}/tasks/{task}/answer", Permission::kSelf, "Answer an agent's question",
       say_to_task<true>},
      {Method::kPost, "/v1/runs/{run}/tasks/{task}/tell", Permission::kRunControl,
       "Tell an agent something, or take over from it", say_to_task<false>},
      {Method::kGet, "/v1/runs/{run}/tasks/{task}/conversation", Permission::kRunRead,
       "Show what people and an agent said to each other", show_conversation},
      {Method::kPost, "/v1/work/conversation", Permission::kAgentWork, "Fetch messages for a working agent",
       exchange_with_worker}};
  add_endpoints(router, context, endpoints);
}

}  // namespace ez::api
