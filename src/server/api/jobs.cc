// POST /v1/jobs: what `ez do` and `ez goal` do, for callers that must not write workflows. The server finds
// the check and the agent.
#include "api/generated_runs.h"
#include "api/mcp_calls.h"
#include "base/ascii.h"
#include "base/fields.h"
#include "base/json.h"
#include "base/sha256.h"
#include "config/text.h"
#include "planning/do_workflow.h"

namespace ez::api {
namespace {

constexpr std::size_t kMaxJobNameBytes = 200;
constexpr std::size_t kMaxJobPathBytes = 4'096;
constexpr std::size_t kMaxJobCheckBytes = 16'384;
constexpr std::uint64_t kMaxJobBody = 1 << 20;
constexpr std::int64_t kJobRepeatMs = 600'000;
constexpr std::int64_t kWorkersSettleMs = 300;  // a worker registers its types one by one

struct JobStart : GeneratedRun {
  planning::DoWorkflow work;
  planning::GoalRequest goal;  // its agent, check and budget are those of tasks too
  std::string repository;
  bool again = false;
  bool dry_run = false;
  std::string key;  // equal for equal requests of one caller
};

Status read_job_tasks(const Value::List& tasks, planning::DoWorkflow& work) {
  for (const Value& task : tasks) {
    const std::string where = "tasks[" + std::to_string(work.tasks.size()) + "]";
    if (!task.is_map()) return Error(Code::RequestInvalid, where + ": must be an object with a prompt");
    Fields fields(task, where);
    planning::DoTask& read = work.tasks.emplace_back();
    read.sentence = strip(fields.text("prompt", kMaxJobBody));
    if (read.sentence.empty()) fields.fail("prompt", "is empty");
    read.id = fields.line("id", kMaxJobNameBytes);
    if (read.id == planning::kBaselineTask) fields.fail("id", "is reserved");
    read.after = fields.lines("after", planning::kMaxDoTasks, kMaxJobNameBytes);
    read.verify = strip(fields.text("verify", kMaxJobCheckBytes));
    EZ_TRY(fields.done());
  }
  return planning::check_do_size(work.tasks);
}

Status read_job_start(const Value& body, JobStart& job) {
  Fields fields(body);
  EZ_TRY(read_job_tasks(fields.list("tasks", planning::kMaxDoTasks), job.work));
  job.goal.description = strip(fields.text("goal", planning::kMaxGoalDescription));
  if (job.work.tasks.empty() == job.goal.description.empty())
    fields.fail("tasks", "give either these or a goal");
  job.name = job.work.tasks.empty() ? "goal" : "do";
  job.repository = fields.need_line("repository", kMaxJobPathBytes);
  job.goal.planner = fields.line("agent", kMaxJobNameBytes);
  job.goal.suite = strip(fields.text("verify", kMaxJobCheckBytes));
  read_cost_budget(fields, job.goal);
  job.again = fields.flag("again", false);
  job.dry_run = fields.flag("dry_run", false);
  job.start = Value::Map{{"inputs", Value::Map{{"repo", job.repository}}},
                         {"with_changes", fields.flag("with_changes", false)}};
  return fields.done();
}

// The run that this request repeats, if any. Otherwise the job gets an idempotency key that follows from the
// last equal job, so that equal requests which arrive together start one run.
RunId find_repeated_job(const core::State& state, std::int64_t now_ms, JobStart& job) {
  const std::string prefix = std::string(job.request.name_space()) + "/" + job.key;
  core::IdempotencyEntry last;
  for (auto at = state.idempotency.lower_bound(prefix);
       at != state.idempotency.end() && at->first.starts_with(prefix); ++at) {
    if (at->second.run.value > last.run.value) last = at->second;
  }
  job.start.set("idempotency_key", job.key + std::to_string(last.run.value));
  if (!last.run.valid()) return {};
  const core::Run* run = state.find_run(last.run);
  const bool is_live = run != nullptr && !core::is_terminal(run->state);
  return is_live || (!job.again && now_ms - last.created_ms < kJobRepeatMs) ? last.run : RunId{};
}

Status limit_calling_agent(Context& context, const core::State& state, const DeferredPtr& answer,
                           JobStart& job) {
  if (answer->caller().client.empty() || job.dry_run || !context.mcp_calls) return {};
  job.start.set("labels", AgentStarts::labels());
  const std::string key(
      job.request.headers.find("idempotency-key").value_or(job.start.string_or("idempotency_key", "")));
  if (key.empty()) return Error(Code::RequestInvalid, "the header Idempotency-Key is empty");
  return context.mcp_calls->starts().admit(
      state, {answer->principal(), std::string(job.request.name_space()) + "/" + key, answer});
}

Status look_at_job_repository(const Services& services, JobStart& job) {
  EZ_ASSIGN(const auto project, look_at_repository(services, job.repository, job.goal));
  if (!project && job.goal.suite.empty() && !job.work.tasks.empty()) {
    return Error(Code::RequestInvalid,
                 "verify: is required, because the server has no working tree in which to find the tests",
                 "Name the command that runs the project's tests; `true` if it has none.");
  }
  if (project) job.work.project = *project;
  return {};
}

Result<planning::GoalWorkflow> write_job_workflow(const Services& services, JobStart& job) {
  if (job.work.tasks.empty()) return affordable_goal(services, job.goal);
  const std::string& agent = job.goal.planner;
  const std::size_t slash = agent.find('/');
  job.work.agent_type = agent.substr(0, slash);
  job.work.agent_model = slash == std::string::npos ? "" : agent.substr(slash + 1);
  job.work.verify = job.goal.suite;
  job.work.budget_microusd = job.goal.budget_microusd;
  return planning::GoalWorkflow{planning::do_workflow_text(job.work), {}};
}

Status begin_job(Context& context, const DeferredPtr& answer, const std::shared_ptr<JobStart>& job) {
  const Services& services = context.services;
  const bool more_may_come =
      job->goal.planner.empty() && services.clock.now_ms() - job->last_worker_ms < kWorkersSettleMs;
  EZ_TRY(look_at_job_repository(services, *job));
  const Status chosen = choose_agents(services, job->served, job->goal);
  if (has_just_started(context) && (more_may_come || !chosen.ok()))
    return overloaded("the server has just started, and its workers are still registering");
  EZ_TRY(chosen);
  EZ_ASSIGN(const planning::GoalWorkflow made, write_job_workflow(services, *job));
  const Value view = Value::Map{{"agent", job->goal.planner},
                                {"verify", job->goal.suite},
                                {"budget_microusd", job->goal.budget_microusd},
                                {"created", false},
                                {"notes", Value::List(made.notes.begin(), made.notes.end())}};
  if (!job->dry_run) return start_generated(context, answer, job, made.source, view);
  EZ_TRY(parse_generated(made.source));
  answer->json(200, view);
  return {};
}

Status start_job(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(Value body, request.json_object());
  const auto job = std::make_shared<JobStart>();
  EZ_TRY(read_job_start(body, *job));
  EZ_TRY(job->admit(request, *answer));
  EZ_TRY(answer->permit(security::Permission::kRunStart, request.name_space(),
                        security::Object{job->name, answer->principal()}));
  body.set("again", false);
  job->key = "job-" + sha256_hex(answer->principal() + "\n" + to_json(body)) + "-";
  const bool finds_repeats = !job->dry_run && !request.headers.find("idempotency-key");
  context.services.engine.read([&context, answer, job, finds_repeats](const core::State& state) {
    job->read_state(state);
    const RunId repeated =
        finds_repeats ? find_repeated_job(state, context.services.clock.now_ms(), *job) : RunId{};
    const Status room = repeated.valid() ? Status() : limit_calling_agent(context, state, answer, *job);
    if (!room.ok()) return answer->problem(room.error());
    transfer(context, answer, [&context, answer, job, repeated] {
      if (repeated.valid()) {
        answer->json(200, Value(Value::Map{{"run", to_text(repeated)}, {"created", false}}));
      } else if (const Status begun = begin_job(context, answer, job); !begun.ok()) {
        answer->problem(begun.error());
      }
    });
  });
  return {};
}

}  // namespace

void add_job_routes(Router& router, Context& context) {
  add_route(router, context,
            {Method::kPost, "/v1/jobs", security::Permission::kWorkflowWrite,
             "Start tasks or a goal without a workflow", start_job, kMaxJobBody, BodyMode::kMemory,
             /*asks_again=*/true});
}

}  // namespace ez::api
