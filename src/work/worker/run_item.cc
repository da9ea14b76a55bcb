#include "worker/run_item.h"

#include "base/json.h"
#include "checks/judge/final_check.h"
#include "config/sandbox_choice.h"
#include "worker/attempt/equal_failures.h"
#include "worker/attempt/roles.h"
#include "worker/calls/server_calls.h"
#include "worker/explore/explore_step.h"
#include "worker/explore/judge_step.h"
#include "worker/goal/goal_runner.h"
#include "worker/goal/job_work.h"
#include "worker/goal/start_checks.h"
#include "worker/goal/sync_step.h"
#include "worker/merge/candidate.h"
#include "worker/merge/merge.h"
#include "worker/preview/preview.h"
#include "worker/review/review_commit.h"
#include "worker/setup/setup_attempt.h"
#include "worker/steps/knowledge.h"
#include "worker/team/voted_attempt.h"
#include "workplace/job/disk_watch.h"
#include "workplace/job/outage_wait.h"
#include "workplace/run_job.h"

namespace ez::agents {
namespace {

// A merge can be repeated as a whole, whichever of its steps has met the full disk.
protocol::TaskResult merge_with_room(const AttemptRequest& attempt) {
  const Job& job = attempt.job;
  protocol::TaskResult result;
  Code code = Code::Internal;
  const Status status = retry_on_full_disk(job, [&]() -> Status {
    const std::int64_t spent = result.cost_microusd;
    result = job.item.merge.final_check       ? check_final_tree(job)
             : job.item.merge.changes.empty() ? run_merge(attempt)
                                              : run_candidate(attempt);
    result.cost_microusd += spent;
    const CodeInfo* failure = find_code(result.error_code);
    if (failure == nullptr) return {};
    code = failure->code;
    return Error(code, result.error_message);
  });
  if (!status.ok() && status.error().code() != code) conclude(job, status, result);
  return result;
}

// For the proof. A merge without evidence has run no command.
void record_landlock(const protocol::WorkItem& item, protocol::TaskResult& result) {
  const bool is_work = item.kind == protocol::WorkKind::kExecute && !result.commit.empty();
  if (is_work || !result.evidence.is_null()) result.evidence.set("sandbox", config::kLandlock);
  for (auto& change : result.changes) {
    if (!change.evidence.is_null()) change.evidence.set("sandbox", config::kLandlock);
  }
}

}  // namespace

protocol::TaskResult run_item(const WorkerPorts& ports, const protocol::WorkItem& item, LogPort& log,
                              const Cancellation& cancel) {
  Result<std::unique_ptr<Runner>> runner = std::unique_ptr<Runner>();
  const bool syncs = item.goal->role == protocol::GoalRole::kSync;
  const bool explores = item.goal->role == protocol::GoalRole::kExplore;
  if (item.kind == protocol::WorkKind::kExecute && !syncs) runner = ports.agents.make(item);
  if (runner.ok() && *runner != nullptr && !explores) runner = in_goal_role(item, std::move(*runner));
  if (!runner.ok()) {
    protocol::TaskResult result = failure_of(item, protocol::Outcome::kFailed, runner.error());
    result.final = true;
    return result;
  }
  const ServerPorts* server = ports.server;
  JobRequest request{ports.host, ports.artifacts, item, log, cancel};
  if (server != nullptr) request.secrets = {&server->secrets, &server->sealed_inputs};
  LeaseWaits waits([&](const protocol::OutageReport& report) -> Result<std::int64_t> {
    EZ_ASSIGN(const Value answer,
              server->calls.call("/v1/work/outage", parsed_or_null(to_json(report)), cancel));
    return answer.int_or("pause_ms", 0);
  });
  if (server != nullptr) request.waits = &waits;
  protocol::TaskResult ended = run_job(request, [&](const Job& job) {
    if (config::uses_landlock()) job.log.note("sandbox: " + std::string(config::kLandlockNotice));
    if (job.item.is<protocol::PreviewTask>() && ports.link != nullptr) return run_preview(job, *ports.link);
    if (syncs) return run_sync_step(job, AttemptRequest{job, ports.agents, server, nullptr}.calls());
    if (explores && *runner != nullptr)
      return (item.goal->judge ? run_judge_step : run_explore_step)({job, ports.agents, server, nullptr},
                                                                    std::move(*runner));
    if (!item.goal->relayed.is_null()) {
      protocol::TaskResult result = unfinished_result(job);
      conclude(job, Status(), result);
      result.output = item.goal->relayed;
      return result;
    }
    if (auto refused = refuse_without_check(job)) return std::move(*refused);
    if (auto refused = refuse_passing_checks(job)) return std::move(*refused);
    if (*runner != nullptr && (job.item.is<protocol::ReviewTask>() || job.item.is<protocol::ApplyTask>()))
      return review_commit({job, ports.agents, server, nullptr});
    std::optional<protocol::WorkItem> fitted = with_middle_author(job, ports.agents);
    if (item.goal->job) fitted = with_check_of_job(fitted.value_or(job.item));
    AttemptKnowledge knowledge(fitted ? job.of(*fitted) : job,
                               server != nullptr ? &server->knowledge : nullptr);
    const AttemptRequest attempt{knowledge.job(), ports.agents, server, &knowledge, item.goal->looks_at};
    if (*runner != nullptr && job.item.is<protocol::SetupTask>())
      return knowledge.reported(run_setup_task(attempt, std::move(*runner)));
    if (*runner == nullptr) return knowledge.reported(merge_with_room(attempt));
    const auto execute = [&] {
      protocol::TaskResult result = execute_voted(attempt, **runner);
      name_batch_models(attempt.job, ports.agents, result);
      return result;
    };
    return knowledge.reported(ports.equal_failures != nullptr ? ports.equal_failures->guard(job, execute)
                                                              : execute());
  });
  if (config::uses_landlock()) record_landlock(item, ended);
  return ended;
}

}  // namespace ez::agents
