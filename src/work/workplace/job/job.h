// A work item while it runs: what all of its steps share, and none of them changes.
//
// A Job is a value that refers to things which outlive it; copy it freely. Threads: any.
#pragma once

#include <chrono>
#include <optional>
#include <string_view>

#include "git/workspace/workspace.h"
#include "protocol/task_result.h"
#include "sandbox/sandbox.h"
#include "workplace/job/artifacts.h"
#include "workplace/job/attempt_secrets.h"
#include "workplace/job/log_spool.h"

namespace ez::agents {

class DiskWatch;
class Environments;
class LeaseWaits;
class SetupReport;
namespace checks {
class IdleSlots;
class RunningBaselines;
class CheckMemory;
}  // namespace checks

// What this machine provides to every job.
struct Host {
  const Sandbox& sandbox;
  WorkspaceManager& workspaces;
  Environments* environments = nullptr;           // null: workspaces hold the repository alone
  checks::CheckMemory* memory = nullptr;          // null: every check runs
  checks::IdleSlots* slots = nullptr;             // null: a job has only its own
  checks::RunningBaselines* baselines = nullptr;  // null: agents wait for the whole baseline
  DiskWatch* disk = nullptr;                      // set by run_job(), like the next
  SetupReport* setup = nullptr;
};

struct Job {
  Host host;
  const protocol::WorkItem& item;
  LogSpool& log;
  const Cancellation& cancel;
  ArtifactPort& artifacts;  // masks the job's secrets in what it stores
  const AttemptSecrets& secrets;
  std::chrono::steady_clock::time_point began;  // start_to_close counts from here, without waits
  std::string_view briefing = {};               // from the knowledge graph
  LeaseWaits* waits = nullptr;                  // outage_wait.h; null: there is no server
  bool may_wait = true;  // false: an outage ends this job, because others can do its work

  // The job of another item under the same lease: a reviewer, a candidate, a check.
  [[nodiscard]] Job of(const protocol::WorkItem& other) const { return of(other, cancel); }
  [[nodiscard]] Job of(const protocol::WorkItem& other, const Cancellation& own_cancel) const {
    return {host, other, log, own_cancel, artifacts, secrets, began, briefing, waits, may_wait};
  }
  // The same job with all of its start_to_close again.
  [[nodiscard]] Job restarted() const;

  // What is left of start_to_close; nullopt: no limit. Not positive: the time is over.
  [[nodiscard]] std::optional<std::chrono::milliseconds> time_left() const;
  [[nodiscard]] Error timed_out() const;
  // False for reviewers and other colleagues, who judge without the knowledge graph.
  [[nodiscard]] bool uses_knowledge() const { return item.knowledge == "ask"; }
};

// A result of the item that has failed until conclude() says otherwise.
[[nodiscard]] protocol::TaskResult unfinished_result(const Job& job);
// Sets the outcome. An error also goes into the task's log.
void conclude(const Job& job, const Status& status, protocol::TaskResult& result);

}  // namespace ez::agents
