#include "api/job_runs.h"

#include <algorithm>

#include "api/mcp_calls.h"
#include "api/run_starts.h"
#include "api/shells.h"
#include "api/workflows.h"
#include "base/sha256.h"
#include "config/agent_name.h"
#include "config/repository_source.h"
#include "config/text.h"
#include "core/stored_workflow.h"
#include "core/subscription.h"
#include "git/workspace/git_start.h"
#include "identity/records.h"
#include "jobs/agents.h"
#include "jobs/finding_fix.h"
#include "jobs/review_target.h"
#include "jobs/watched_review.h"
#include "jobs/workflow_text.h"
#include "models/gateway/gateway.h"
#include "orchestration/file/parse.h"
#include "orchestration/job_workflow.h"
#include "security/confinement.h"

namespace ez::api {
namespace {

constexpr std::int64_t kJobRepeatMs = 600'000;
constexpr std::int64_t kWorkersSettleMs = 300;  // a worker registers its types one by one

struct JobStart {
  JobOrder order;
  std::string name;  // of the workflow
  Request request;   // its query and headers
  Value start;       // the body of POST /v1/runs, without the version
  Value view;        // the answer, without the run
  std::optional<jobs::ReviewTarget> target;
  // From read_job_state():
  core::WorkflowVersions versions;
  std::string shell;
  std::set<std::string> served;  // the types of the workers that serve the caller
  std::int64_t last_worker_ms = 0;
};
using JobStartPtr = std::shared_ptr<JobStart>;

void read_job_state(const core::State& state, const Shells* shells, const Deferred& caller, JobStart& job) {
  const std::string& principal = caller.principal();
  job.shell = caller.shell();
  for (const auto& [id, agent] : state.agents) {
    if (shells != nullptr && !shells->serves(agent.name, job.shell)) continue;
    if (core::may_serve(agent, core::Requester{principal, job.request.name_space()}))
      job.served.insert(agent.type);
    job.last_worker_ms = std::max(job.last_worker_ms, agent.registered_ms);
  }
  const auto known = state.workflows.find({std::string(job.request.name_space()), job.name});
  if (known != state.workflows.end()) job.versions = known->second;
}

// The run that this request repeats, if any. Otherwise the job gets an idempotency key that follows from the
// last equal job, so that equal requests which arrive together start one run.
RunId find_repeated_job(const core::State& state, std::int64_t now_ms, JobStart& job) {
  const std::string prefix = std::string(job.request.name_space()) + "/" + job.order.key;
  core::IdempotencyEntry last;
  for (auto at = state.idempotency.lower_bound(prefix);
       at != state.idempotency.end() && at->first.starts_with(prefix); ++at) {
    if (at->second.run.value > last.run.value) last = at->second;
  }
  job.start.set("idempotency_key", job.order.key + std::to_string(last.run.value));
  if (!last.run.valid()) return {};
  const core::Run* run = state.find_run(last.run);
  const bool is_live = run != nullptr && !core::is_terminal(run->state);
  return is_live || (!job.order.again && now_ms - last.created_ms < kJobRepeatMs) ? last.run : RunId{};
}

Status limit_calling_agent(Context& context, const core::State& state, const DeferredPtr& answer,
                           JobStart& job) {
  if (answer->caller().client.empty() || !context.mcp_calls) return {};
  job.start.set("labels", AgentStarts::labels());
  const std::string key(
      job.request.headers.find("idempotency-key").value_or(job.start.string_or("idempotency_key", "")));
  if (key.empty()) return Error(Code::RequestInvalid, "the header Idempotency-Key is empty");
  return context.mcp_calls->starts().admit(
      state, {answer->principal(), std::string(job.request.name_space()) + "/" + key, answer});
}

Result<jobs::Repository> look_at_job_repository(const JobOrder& order,
                                                const std::vector<std::string>& roots) {
  if (order.found) return *order.found;  // the start of the run confines the repository
  const std::string& repository = order.repository;
  EZ_TRY(config::parse_repository_sources(repository));
  EZ_TRY(security::confine_repository(repository, roots));
  if (config::is_mirrored(repository)) return jobs::Repository();
  EZ_TRY(agents::check_start_point({repository, "", "", true}));
  return jobs::look_at_repository(repository, order.with_changes);
}

Result<orchestration::AgentTypes> job_agent_types(const Services& services) {
  return services.plan_types ? services.plan_types() : orchestration::builtin_agent_types();
}

// Workers apply `authors: middle` to tasks that name no model, and a goal's would inherit the planner's.
Status separate_goal_authors(const Services& services, jobs::Request& wanted) {
  auto* goal = std::get_if<jobs::Goal>(&wanted.work);
  if (goal == nullptr || !goal->agents.empty()) return {};
  EZ_ASSIGN(const orchestration::AgentTypes types, job_agent_types(services));
  const config::AgentName planner = config::agent_name(wanted.agent);
  if (types.middle_authors) goal->agents = {config::AgentName{planner.type, "", planner.effort}.text()};
  return {};
}

Status choose_job_agent(const Context& context, JobStart& job) {
  const Services& services = context.services;
  jobs::Request& wanted = job.order.wanted;
  if (job.target && !wanted.review) return {};
  EZ_ASSIGN(const orchestration::AgentTypes types, job_agent_types(services));
  const auto chosen = jobs::choose_agent(wanted, types, job.served, [&](const std::string& model) {
    return services.gateway != nullptr && services.gateway->config_of(job.shell)->resolve(model).ok();
  });
  const std::int64_t now_ms = services.clock.now_ms();
  const bool more_may_come = wanted.agent.empty() && now_ms - job.last_worker_ms < kWorkersSettleMs;
  // A request with a key is safe to repeat, so it can wait for all workers.
  const bool waits =
      job.order.key.empty() ? !chosen.ok() && job.served.empty() : !chosen.ok() || more_may_come;
  if (waits && now_ms - context.started_ms < jobs::kWorkersComeWithinMs)
    return overloaded("the server has just started, and its workers are still registering");
  if (!chosen.ok() && job.target && wanted.agent.empty() && wanted.reviewer.empty()) return {};  // no probes
  EZ_TRY(chosen);
  if (job.target && wanted.reviewer.empty()) wanted.reviewer = wanted.agent;  // a review's only agent
  wanted.agent = *chosen;
  if (services.gateway == nullptr) return {};
  return jobs::check_budget(wanted, types, *services.gateway->config().prices);
}

void start_job_version(Context& context, const DeferredPtr& answer, const JobStartPtr& job,
                       std::uint32_t version) {
  job->start.set("version", std::int64_t{version});
  const auto started = [answer, job](const Result<core::Reply>& reply) {
    if (!reply.ok()) return answer->problem(reply.error());
    const bool is_goal = std::holds_alternative<jobs::Goal>(job->order.wanted.work);
    answer->responder().header("Location", "/v1/runs/" + to_text(reply->run) + (is_goal ? "/goal" : ""));
    job->view.set("run", to_text(reply->run));
    job->view.set("created", reply->created);
    answer->json(reply->created ? 201 : 200, job->view);
  };
  orchestration::Labels labels;
  if (job->order.of_run.valid()) labels.emplace_back(orchestration::kFixesLabel, to_text(job->order.of_run));
  // The server plans only the applies of its owner.
  const bool client_plans_apply =
      answer->principal() != identity::kTokenFilePrincipal || config::is_mirrored(job->order.repository);
  if (client_plans_apply && std::holds_alternative<jobs::Changes>(job->order.wanted.work) &&
      !job->request.headers.find("x-ez-joint-checks"))
    labels.emplace_back(orchestration::kOwnCheckLabel, "true");
  if (const Status begun = begin_start(context, job->request, job->start, answer, started, labels);
      !begun.ok())
    answer->problem(begun.error());
}

void register_job(Context& context, const DeferredPtr& answer, const JobStartPtr& job,
                  orchestration::Workflow workflow, const std::string& source) {
  workflow.namespace_name = job->request.name_space();
  core::pb::Command command;
  core::pb::RegisterWorkflow& registered = *command.mutable_register_workflow();
  registered.set_namespace_(workflow.namespace_name);
  registered.set_canonical(orchestration::to_canonical(workflow));
  registered.set_source(source);
  if (const Status shipped = add_shipped_files(context.services.blobs, job->order.files, registered);
      !shipped.ok())
    return answer->problem(shipped.error());
  // A request that is repeated has to start the same version, also when others have come in between.
  if (const std::uint32_t same = core::equal_version(job->versions, registered); same != 0)
    return start_job_version(context, answer, job, same);
  propose(context, answer, std::move(command), [&context, answer, job](const core::Reply& reply) {
    render(context, answer, [&context, answer, job, version = reply.version] {
      start_job_version(context, answer, job, version);
    });
  });
}

Status take_fix(JobStart& job, const std::vector<std::string>& roots) {
  EZ_TRY(config::parse_repository_sources(job.order.repository));
  EZ_TRY(security::confine_repository(job.order.repository, roots));
  if (config::is_mirrored(job.order.repository))
    return Error(Code::RequestInvalid, "repository: a finding can be fixed only in a folder on the server");
  EZ_ASSIGN(const jobs::FindingFix fix, jobs::fix_of_finding(job.order.repository, job.order.fixes));
  job.order.wanted.work = jobs::Changes{fix.change};
  job.order.with_changes = fix.with_changes;
  job.start.set("with_changes", fix.with_changes);
  return {};
}

Status begin_job(Context& context, const DeferredPtr& answer, const JobStartPtr& job) {
  const auto roots = security::roots_for(answer->principal(), context.services.repository_roots);
  if (!job->order.fixes.empty()) EZ_TRY(take_fix(*job, roots));
  const jobs::Request& wanted = job->order.wanted;
  EZ_ASSIGN(const jobs::Repository repository,
            job->target ? job->target->repository : look_at_job_repository(job->order, roots));
  if (!job->order.found) EZ_TRY(choose_job_agent(context, *job));
  EZ_TRY(separate_goal_authors(context.services, job->order.wanted));
  const bool watches_pulls = !job->order.watch.empty() && jobs::record_of(wanted).is_review();
  EZ_ASSIGN(jobs::Job made, watches_pulls ? jobs::watched_review_job(wanted, repository, job->name)
                                          : jobs::make_job(wanted, repository));
  if (!job->order.files.empty()) made.workflow.set("files", job->order.files_folder);
  const std::string source = jobs::workflow_text(made.workflow);
  const orchestration::ParsedWorkflow parsed = orchestration::parse_workflow(source);
  if (!parsed.ok()) return Error(Code::RequestInvalid, parsed.diagnostics.front().message);
  job->view = Value::Map{{"created", false}, {"notes", Value::List(made.notes.begin(), made.notes.end())}};
  if (job->target) job->view.set("notes", Value::List{"reviews " + job->target->text});
  if (job->order.tells_terms || job->order.dry_run) {
    job->view.set("agent", wanted.agent);
    job->view.set("verify", jobs::check_of(wanted, repository));
    job->view.set("budget_microusd", wanted.budget_microusd);
  }
  if (job->order.dry_run) {
    job->view.set("source", source);
    if (!job->order.tells_terms) job->view.set("run", "");  // POST /v1/goals promises that member
    answer->json(200, job->view);
  } else {
    register_job(context, answer, job, *parsed.workflow, source);
  }
  return {};
}

void admit_job(Context& context, const DeferredPtr& answer, const JobStartPtr& job) {
  context.services.engine.read([&context, answer, job](const core::State& state) {
    read_job_state(state, context.services.shells, *answer, *job);
    const bool is_keyed = !job->order.key.empty() && !job->order.dry_run;
    const RunId repeated = is_keyed && !job->request.headers.find("idempotency-key")
                               ? find_repeated_job(state, context.services.clock.now_ms(), *job)
                               : RunId{};
    const Status room =
        is_keyed && !repeated.valid() ? limit_calling_agent(context, state, answer, *job) : Status();
    if (!room.ok()) return answer->problem(room.error());
    transfer(context, answer, [&context, answer, job, repeated] {
      if (repeated.valid()) {
        answer->json(200, Value(Value::Map{{"run", to_text(repeated)}, {"created", false}}));
      } else if (const Status begun = begin_job(context, answer, job); !begun.ok()) {
        answer->problem(begun.error());
      }
    });
  });
}

// An equal request means another review once the files have changed, so the change is found first.
Status admit_review(Context& context, const DeferredPtr& answer, const JobStartPtr& job) {
  JobOrder& order = job->order;
  EZ_TRY(config::parse_repository_sources(order.repository));
  EZ_TRY(security::confine_repository(
      order.repository, security::roots_for(answer->principal(), context.services.repository_roots)));
  if (config::is_mirrored(order.repository)) {
    return Error(Code::RequestInvalid, "repository: a change to review must be in a folder on the server",
                 "Run `ez review` in a clone.");
  }
  EZ_TRY(agents::check_start_point({order.repository, "", "", false}));
  EZ_ASSIGN(jobs::ReviewTarget target, jobs::find_review_target(order.repository, order.target));
  if (target.is_empty) {
    answer->json(200, Value(Value::Map{{"created", false}}));
    return {};
  }
  jobs::Review& review = std::get<jobs::Review>(order.wanted.work);
  if (!review.asked.empty()) target.review.asked = review.asked;
  review = target.review;
  review.reads_again = order.again;
  EZ_ASSIGN(const agents::Git git, agents::Git::open(order.repository));
  EZ_ASSIGN(const std::string tree, git.text({"rev-parse", review.commit + "^{tree}"}));
  if (!order.key.empty())
    order.key = "job-" + sha256_hex(order.key + review.base + tree + review.asked) + "-";
  job->target = std::move(target);
  admit_job(context, answer, job);
  return {};
}

void admit_fix_of_review(Context& context, const DeferredPtr& answer, const JobStartPtr& job) {
  const auto found = [&context, answer, job](const Cow<core::Run>& run) {
    const orchestration::Workflow& workflow = run->definition();
    if (workflow.job.is_review() && workflow.namespace_name == job->request.name_space())
      return admit_job(context, answer, job);
    answer->problem(
        Error(Code::RequestInvalid, "of_run: " + to_text(run->id) + " is no review of this namespace"));
  };
  with_run(context, answer, job->order.of_run, security::Permission::kRunControl, found);
}

}  // namespace

Status start_job(Context& context, const Request& request, const DeferredPtr& answer, JobOrder order) {
  EZ_TRY(request.query.only({"namespace"}));
  if (!config::is_name(request.name_space())) return Error(Code::RequestInvalid, "namespace: must be a name");
  const auto job = std::make_shared<JobStart>();
  job->name = order.watch.empty() ? jobs::workflow_name(order.wanted) : order.watch;
  EZ_TRY(answer->permit(security::Permission::kWorkflowWrite, request.name_space(),
                        security::Object{job->name}));
  if (order.watch.empty()) {
    EZ_TRY(answer->permit(security::Permission::kRunStart, request.name_space(),
                          security::Object{job->name, answer->principal()}));
  }
  job->request.query = request.query;
  job->request.headers = request.headers;
  job->start = Value::Map{{"workflow", job->name},
                          {"inputs", Value::Map{{"repo", order.repository}}},
                          {"with_changes", order.with_changes}};
  job->order = std::move(order);
  if (job->order.of_run.valid()) {
    admit_fix_of_review(context, answer, job);
  } else if (std::holds_alternative<jobs::Review>(job->order.wanted.work) && !job->order.found) {
    transfer(context, answer, [&context, answer, job] {
      if (const Status found = admit_review(context, answer, job); !found.ok())
        answer->problem(found.error());
    });
  } else {
    admit_job(context, answer, job);
  }
  return {};
}

}  // namespace ez::api
