// The state: what the log's commands add up to. A cache of the log, never the truth itself.
//
// Pure data and pure rules: no clock, no randomness, no I/O, no threads, no unordered iteration. One thread
// (the engine's loop) writes; snapshots and readers hold copy-on-write pages.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/cow.h"
#include "base/ids.h"
#include "core/experience.h"
#include "core/pause.h"
#include "core/ready_index.h"
#include "core/run.h"
#include "core/schedule.h"

namespace ez::core {

// Semantics of the commands that this binary knows. A log that asks for more is refused (VERSION_BARRIER).
inline constexpr std::uint32_t kSemantics = 18;
inline constexpr std::uint32_t kStrictChecksSemantics = 9;
inline constexpr std::uint32_t kSpendingSemantics = 10;
inline constexpr std::uint32_t kLongGoalSemantics = 11;
inline constexpr std::uint32_t kProductSemantics = 12;
inline constexpr std::uint32_t kItemBatchSemantics = 13;
inline constexpr std::uint32_t kGoalJobsSemantics = 16;
inline constexpr std::uint32_t kSafeDefaultsSemantics = 17;
inline constexpr std::uint32_t kUsualLimitsSemantics = 18;
inline constexpr std::uint32_t kRunTimer = UINT32_MAX;          // in TimerKey::task: the run's deadline
inline constexpr std::uint32_t kRunWarnTimer = UINT32_MAX - 8;  // likewise: the warning before it
inline constexpr std::int64_t kIdempotencyMs = 24LL * 3600 * 1000;
inline constexpr std::size_t kMaxLiveRuns = 2'000'000;
inline constexpr std::size_t kMaxAgents = 20'000;
inline constexpr std::size_t kMaxNamespaces = 10'000;
inline constexpr std::uint32_t kMaxNamespaceTasks = 1'000'000;  // what max_running may be

struct Agent {
  AgentId id;
  std::string name;
  std::string type;
  std::vector<std::string> capabilities;  // sorted
  std::uint32_t capacity = 1;
  std::int64_t registered_ms = 0;
  std::uint64_t completed = 0;
  std::uint64_t failed = 0;
  std::int64_t rests_until_ms = 0;  // it can do nothing before that time (core/delay.h)
  std::uint32_t running = 0;        // leases, derived
  std::vector<ClassId> serves;      // derived, sorted

  std::vector<std::shared_ptr<const pb::ModelOffer>> offers;
  std::int32_t slower_permille = 0;  // than is usual for its tasks (core/run_plan.h)
  bool merges = false;               // it takes candidates of the merge queue, whatever its type
  bool metered = false;              // it spends nothing that is not metered, so its loss forfeits no reserve

  std::string principal;  // who registered it, and owns its subscriptions (core/subscription.h)
  std::uint32_t subscription_agents = 0;  // at once, over all workers of this owner and type; 0: it has none
  std::vector<std::string> shared_with;
};

// The right to work on one attempt. Kept until the agent answers or is lost, also when its task was
// cancelled.
struct Lease {
  Fence fence;
  RunId run;
  std::uint32_t task = 0;
  std::uint32_t attempt = 0;
  AgentId agent;
  bool merge = false;
  bool cancelled = false;  // its outcome no longer matters; the agent is told to stop
  std::int64_t granted_ms = 0;
  std::int64_t heartbeat_ms = 0;
  std::string task_key;
  std::int64_t reserve_microusd = -1;  // the most the attempt may still cost; -1: no limit
  std::int64_t open_microusd = 0;      // of that with the model gateway, neither metered nor given back
  bool metered = false;                // the gateway says what it costs, not the agent
  std::int64_t lent_microusd = 0;      // of a merge: taken out of the run's budget for its resolver so far
  std::int64_t reported_microusd = 0;  // by agents on a subscription
  std::uint64_t last_report = 0;       // of those
  std::int64_t refused_microusd = 0;   // what it last asked for in vain at a limit (core/limit_stop.h)
  std::int64_t excused_ms = 0;         // waits for outages, which are no part of start_to_close
  std::int64_t excused_until_ms = 0;   // the end of the last of them
  // The most that the calls under way of each of its agents on a subscription may cost.
  std::map<std::uint64_t, std::int64_t> holds = {};

  [[nodiscard]] bool has_calls() const { return open_microusd > 0 || !holds.empty(); }
  [[nodiscard]] std::int64_t calls_microusd() const {
    std::int64_t sum = open_microusd;
    for (const auto& [holder, microusd] : holds) sum += microusd;
    return sum;
  }
};

// The clock went on by `slept_ms` until `at_ms`, and no agent could work.
struct Sleep {
  std::int64_t at_ms = 0;
  std::int64_t slept_ms = 0;
};
inline constexpr std::size_t kMaxSleeps = 256;

struct TimerKey {
  std::int64_t due_ms;
  RunId run;
  std::uint32_t task;
  auto operator<=>(const TimerKey&) const = default;
};

// A namespace: runs of one team or product, with its share of the agents. It exists once a workflow or a
// setting names it.
struct Namespace {
  std::string name;
  std::uint32_t weight = 1;
  std::uint32_t max_running = 0;  // tasks at the same time; 0: no limit
  bool paused = false;            // derived from State::pauses
  std::uint64_t live_runs = 0;    // derived, like the rest
  std::uint64_t ready = 0;
  std::uint64_t running = 0;
  [[nodiscard]] bool is_full() const { return max_running != 0 && running >= max_running; }
};

// Places under one concurrency key. Entries of whole runs have kRunTimer as their task.
struct Throttle {
  std::uint32_t held = 0;
  std::set<ReadyKey> holders;  // by age: when they first could run; of keys that workflows name
  std::set<ReadyKey> waiting;
};

struct IdempotencyEntry {
  RunId run;
  std::int64_t created_ms = 0;
  std::string request_hash;
};

// core/spending.h
struct Spender {
  std::string person;
  std::string client;
  auto operator<=>(const Spender&) const = default;
};
struct SpendingLimit {
  std::int64_t microusd = 0;
  std::int64_t period_ms = 0;
};
using SpentByHour = std::map<std::int64_t, std::int64_t>;  // by the end of the hour
struct Spending {
  std::map<Spender, SpendingLimit> limits;
  std::map<Spender, Cow<SpentByHour>> spent;
};

// The session of an attempt that was still running when its goal ended (core/take_over.h).
struct LateSession {
  Fence fence;
  Artifact artifact;  // without a hash until its worker reports
};
using LateSessions = std::map<std::pair<RunId, std::uint32_t>, LateSession>;  // by run and task

struct RunPage {
  static constexpr std::uint64_t kRuns = 128;
  std::array<Cow<Run>, kRuns> runs;
  std::uint32_t used = 0;
};

class StoredWorkflow;  // stored_workflow.h, like the next
class WorkflowArchive;
using WorkflowVersions = std::vector<std::shared_ptr<const StoredWorkflow>>;

// Limits which agent the leader proposes for a run. What apply() decides never depends on it.
class Placement {
 public:
  virtual ~Placement() = default;
  [[nodiscard]] virtual bool may_take(const State& state, const Agent& agent, const Run& run) const = 0;
};

class State {
 public:
  std::shared_ptr<WorkflowArchive> workflow_archive;  // null: all versions stay in memory

  // ---- primary: what a snapshot holds ----
  std::uint64_t next_run = 1;
  std::uint64_t next_agent = 1;
  std::uint64_t next_fence = 1;
  std::int64_t now_ms = 0;  // the largest time a command carried: time never goes back inside the state
  LogIndex applied;
  std::vector<Sleep> sleeps;  // the newest kMaxSleeps, oldest first
  // (namespace, name) → versions 1, 2, …
  std::map<std::pair<std::string, std::string>, WorkflowVersions> workflows;
  std::map<AgentId, Agent> agents;
  std::map<Fence, Lease> leases;
  std::map<std::string, IdempotencyEntry> idempotency;  // namespace/key
  std::map<std::uint64_t, Cow<RunPage>> pages;          // run number / RunPage::kRuns

  std::map<std::string, Pause> pauses;             // by pause_key; resumed ones too
  std::map<std::string, std::int64_t> rates;       // by key: when the bucket is full again, microseconds
  std::map<std::string, Cow<Schedule>> schedules;  // by schedule_key
  // By NamespaceId, in order of appearance; a snapshot holds those whose settings are not the built-in ones.
  std::vector<Namespace> namespaces;
  CostTable cost_totals;  // by namespace, model and key
  Experience experience;
  Spending spending;
  LateSessions late_sessions;

  // ---- derived: rebuilt from the above ----
  std::map<std::string, NamespaceId> namespace_ids;
  std::vector<WorkflowQueue> queues;
  std::vector<AgentType> agent_types;
  std::map<std::string, AgentTypeId> agent_type_ids;
  std::size_t live_runs = 0;
  const Placement* placement = nullptr;  // null: any agent
  PauseBoard pause_board = std::make_shared<const std::vector<Pause>>();
  std::set<std::pair<std::int64_t, std::string>> rate_ends;
  std::set<TimerKey> timers;
  std::map<std::uint32_t, std::string> schedule_numbers;  // → schedule_key
  std::set<std::uint32_t> unplanned;                      // schedules that wait for the leader's next plan
  std::vector<AbilityClass> classes;
  std::map<std::string, ClassId> class_ids;
  // Ready tasks whose agent is chosen (core/selection.h): before that, in no class, and afterwards.
  std::set<ReadyKey> unchosen;
  std::set<ReadyKey> chosen;
  std::map<std::string, Throttle> throttles;
  // By merge_queue_key: the runs that have changes in the queue.
  std::map<std::string, std::set<RunId>> merge_queues;
  std::map<std::string, AgentId> agent_names;
  std::map<std::pair<std::string, std::string>, std::uint32_t> subscription_leases;  // by owner and type
  std::set<std::pair<AgentId, Fence>> cancelled_leases;
  std::set<std::pair<RunId, Fence>> open_allowances;  // leases that have calls
  std::set<std::pair<std::int64_t, std::string>> idempotency_ages;

  [[nodiscard]] const Run* find_run(RunId id) const;
  [[nodiscard]] Cow<Run> share_run(RunId id) const;  // empty when it is not live
  [[nodiscard]] Run* write_run(RunId id);
  void add_run(Cow<Run> run);
  // Takes a finished run out of memory.
  Cow<Run> remove_run(RunId id);
  // In ascending order; stops when visit returns false.
  void each_run(const std::function<bool(const Cow<Run>&)>& visit) const;

  [[nodiscard]] NamespaceId namespace_of(const std::string& name);
  [[nodiscard]] AgentTypeId agent_type_of(const std::string& name);
  [[nodiscard]] ClassId class_of(const std::string& type, const std::vector<std::string>& capabilities);
  [[nodiscard]] ClassId merge_class(const MergeNeed& need);
  // The newest for version 0; null when there is none.
  [[nodiscard]] std::shared_ptr<const WorkflowVersion> find_workflow(const std::string& namespace_name,
                                                                     const std::string& name,
                                                                     std::uint32_t version) const;
  void add_workflow(std::shared_ptr<WorkflowVersion> version);
  void add_agent(Agent agent);
  void remove_agent(AgentId id);
  void add_lease(Lease lease);
  void remove_lease(Fence fence);
  void cancel_lease(Lease& lease);
  void set_timer(RunId run, std::uint32_t task, std::int64_t& slot, std::int64_t due_ms);

  // How much of the time since then no agent could work.
  [[nodiscard]] std::int64_t slept_since(std::int64_t since_ms) const;

  // Rebuilds everything derived of that run (timers, ready places, throttles); used when a snapshot is read.
  void derive_run(const Run& run);
};

// Of State::class_ids.
[[nodiscard]] std::string class_key(const std::string& type, const std::vector<std::string>& capabilities);
[[nodiscard]] std::string class_key(const MergeNeed& need);

// Whether the agent could have done the task of that merge itself.
[[nodiscard]] bool could_do(const Agent& agent, const MergeNeed& need);

// The type of the agents that serve classes of that type.
[[nodiscard]] const std::string& serving_type(const std::string& class_type);

}  // namespace ez::core
