// One execution of a workflow, and its tasks. Plain data: the rules are in progress.h and commands/.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/cow.h"
#include "base/ids.h"
#include "base/remark.h"
#include "base/value.h"
#include "core/cost.h"
#include "core/signals.h"
#include "core/transitions.h"
#include "orchestration/file/definition.h"
#include "orchestration/labels.h"

namespace ez::orchestration::goals {
struct Goal;
}  // namespace ez::orchestration::goals

namespace ez::core {

namespace pb {
class Conversation;
class OutageHistory;
class QueuePlace;
class QueueRecord;
class RunPlan;
class Selection;
}  // namespace pb

// A set of agents' abilities that tasks ask for; small, interned in State::classes.
using ClassId = std::uint32_t;
// Places in State::namespaces and State::queues: derived, never logged.
using NamespaceId = std::uint32_t;
using QueueId = std::uint32_t;

struct ShippedFile {
  std::string path;
  std::string sha256;
  std::uint32_t mode = 0644;
};

// A registered workflow version; never changes. Shared by all its runs.
struct WorkflowVersion {
  std::string namespace_name;
  std::uint32_t version = 0;
  std::shared_ptr<const orchestration::Workflow> definition;
  std::string canonical;
  std::string source;
  std::vector<ShippedFile> files;
  std::int64_t registered_ms = 0;
  std::vector<ClassId> classes;        // of each task
  std::vector<bool> used_outputs;      // of each task: expressions ask for it
  std::vector<std::uint32_t> authors;  // tasks that may change the final tree (final_check.h)
  NamespaceId name_space = 0;
  QueueId queue = 0;
  std::uint32_t sharers = 0;  // budget_shares.h
  // Not null: this is one run's expansion of that version (goal_run.h), and has no text.
  std::shared_ptr<const WorkflowVersion> registered;
};

struct Artifact {
  std::string name;
  std::string sha256;
  std::uint64_t size = 0;
};

struct TaskError {
  std::string code;  // empty: no error
  std::string message;
  bool final = false;  // no retry mends it; kept of the error of a run only
};

struct AttemptRecord {
  std::uint32_t number = 0;
  AgentId agent;
  std::int64_t started_ms = 0;
  std::int64_t finished_ms = 0;
  TaskError error;  // empty code: the attempt succeeded
  std::int32_t exit_code = 0;
};

// What the resolver of a task's merge did, in its last merge.
struct Resolution {
  std::string agent_type;
  std::vector<TaskError> tries;  // an empty code: it settled the merge
};

// What only some tasks have; replaced as a whole, never changed in place, so that copies of a Task share it.
struct TaskDetail {
  std::string output;  // JSON text, at most kMaxInlineBytes; larger ones are blobs
  std::string output_blob;
  Value output_whole;             // what output_blob holds, when expressions of the workflow ask for it
  std::uint32_t whole_bytes = 0;  // of its text
  TaskError error;
  std::vector<Remark> remarks;  // of the accepted attempt and of its merge
  std::vector<Artifact> artifacts;
  std::string branch;  // of the accepted attempt
  std::string commit;
  std::string base;
  std::string head;              // of the run branch after the merge
  std::uint64_t head_index = 0;  // log index of that merge, where a repair has ended the task later; else 0
  std::uint32_t changed_files = 0;
  std::string conflict;
  std::shared_ptr<const Resolution> resolution;  // null: none was needed
  Value items;                                   // of a for_each group
  std::vector<AttemptRecord> attempts;           // ended ones, the newest kMaxAttemptRecords
  std::string decided_by;                        // who approved, rejected, retried or cancelled it
  std::string comment;
  std::string concurrency_key;
  RunId child;           // that it started last
  std::string findings;  // of the last attempt that failed: what the next one has to know
  std::shared_ptr<const pb::Conversation> conversation;  // null: nothing was said (conversation.h)

  std::string evidence;        // JSON text: what the checks of the accepted attempt said
  std::string merge_evidence;  // and that of its merge
  std::string final_evidence;  // and that of the final check (final_check.h)
  std::string landing_head;    // what the lease that has its change may put on the branch (merges.h)
  std::string landing_branch;
  std::string approved_test;  // the branch with the test that a person approved before the work

  // JSON texts by attempt, the newest kMaxAttemptRecords: what they told the knowledge graph.
  std::map<std::uint32_t, std::string> knowledge;
  std::string named_agent;  // "type" or "type/model" that a person gave it to; it has no selection then

  std::shared_ptr<const pb::QueuePlace> queued;  // null: it is in no merge queue (merge_line.h)
  bool handed_back = false;                      // a merge has sent its change back to its agent

  std::shared_ptr<const pb::Selection> selection;  // null: its agent is not chosen (selection.h)
};

inline constexpr std::size_t kMaxInlineBytes = 16 * 1024;
inline constexpr std::size_t kMaxRemarks = 16;  // of one task
inline constexpr std::size_t kMaxRemarkFiles = 20;
inline constexpr std::size_t kMaxRemarkBytes = 1'000;
inline constexpr std::size_t kMaxAttemptRecords = 20;
inline constexpr std::size_t kMaxFindingsBytes = 8 * 1024;
inline constexpr std::uint32_t kNoInstance = UINT32_MAX;
// Attempts that ended because their agent was lost do not count against retry.max_attempts, but a task that
// takes its agents down with it must end: after so many in a row it has failed.
inline constexpr std::uint32_t kMaxLosses = 10;

struct Task {
  std::uint32_t definition = 0;
  std::uint32_t instance = kNoInstance;  // number within its for_each
  TaskState state = TaskState::kWaiting;
  bool approved = false;
  bool paid = false;             // its next start was taken out of its rate
  bool seeded = false;           // taken over from the run that this one resumes
  bool rechecks = false;         // it has succeeded, and its check is ready or leased for the final tree
  std::uint8_t held = 0;         // places held: bit 0 max_parallel, 1 concurrency key, 2 budget
  std::uint8_t share_level = 0;  // how often its share of the budget was too small (budget_shares.h)
  std::uint32_t attempt = 0;
  std::uint32_t failures = 0;
  std::uint32_t losses = 0;   // in a row
  std::uint32_t delays = 0;   // in a row: attempts that could not be made yet
  std::uint32_t missing = 0;  // dependencies (of a group: instances) that are not complete
  std::uint32_t first_child = 0;
  std::uint32_t child_count = 0;
  std::int64_t scheduled_ms = 0;  // when it first could run
  std::int64_t ready_ms = 0;      // when it last became ready
  std::int64_t started_ms = 0;
  std::int64_t finished_ms = 0;
  std::int64_t due_ms = 0;                   // its timer; 0: none
  std::int64_t reserve_microusd = 0;         // set aside of the run's budget while it is ready
  Fence fence;                               // of its present lease
  Fence last_fence;                          // of its last accepted result, to recognise duplicates
  AgentId agent;                             // that has or last had it
  std::uint64_t done_index = 0;              // log index that completed it
  std::shared_ptr<const TaskDetail> detail;  // may be null

  // Ready for an agent that merges.
  [[nodiscard]] bool waits_for_merger() const {
    return state == TaskState::kMergeReady || (rechecks && !fence.valid());
  }
  // It counts as a running task of its namespace.
  [[nodiscard]] bool is_leased() const { return holds_agent(state) || (rechecks && fence.valid()); }

  [[nodiscard]] const TaskDetail& get() const;
  // Replaces the detail with a copy that may be changed until the task is next copied or edited. What get()
  // gave before is no longer valid.
  [[nodiscard]] TaskDetail& edit();
};

// Keeps the JSON text of an output that is a blob for expressions; empty, or no JSON: nothing.
void set_whole_output(TaskDetail& detail, const std::string& text);

// Tasks in chunks that snapshots share with the live run until one of them is written.
class TaskTable {
 public:
  static constexpr std::uint32_t kChunk = 32;
  [[nodiscard]] std::uint32_t size() const { return size_; }
  [[nodiscard]] const Task& operator[](std::uint32_t index) const {
    return chunks_[index / kChunk].read()[index % kChunk];
  }
  [[nodiscard]] Task& write(std::uint32_t index) { return chunks_[index / kChunk].write()[index % kChunk]; }
  // Appends; returns the index.
  std::uint32_t add(Task task);

 private:
  std::vector<Cow<std::vector<Task>>> chunks_;
  std::uint32_t size_ = 0;
};

// The outcome of a task of an earlier run that a resuming run takes over instead of doing it again.
struct Seed {
  TaskState state = TaskState::kSucceeded;  // succeeded, skipped or failed
  std::string output;
  std::string output_blob;
  std::string output_whole;  // JSON text
  std::vector<Artifact> artifacts;
  std::string comment;  // not empty: no outcome; the task is done again, and a person says this about it
  std::string evidence = {};
};

// Where a run comes from that a task of another one started.
struct Lineage {
  RunId parent;
  std::string task;         // its key in the parent
  std::uint32_t depth = 1;  // runs above it
};

// A failed run that undoes what it did: the compensations one after the other (core/compensation.h).
struct Rollback {
  std::vector<std::uint32_t> order;  // compensating tasks
  std::uint32_t next = 0;            // place in `order` of the one that comes next
  bool over = false;
};

// The checks of the merged tasks on the run's final tree (core/final_check.h).
struct FinalCheck {
  std::string commit;  // the final tree
  // Keys of tasks, one list for each distinct check; the first of a list runs it. The last lists are under
  // way; during a repair, these are the red ones. Empty: all have a verdict.
  std::vector<std::vector<std::string>> pending;
  std::uint32_t tries = 0;    // of the present check that gave no verdict; from semantics 7, Task::losses
  std::string repairing;      // key of the task that broke it; empty: nothing is red
  std::string merged_commit;  // that task's work, which is on the branch
};

// A live run was moved from one version of its workflow to another.
struct Migration {
  std::uint32_t from_version = 0;
  std::uint32_t to_version = 0;
  std::int64_t at_ms = 0;
  std::string principal;
};

struct Run {
  RunId id;
  std::shared_ptr<const WorkflowVersion> workflow;
  RunState state = RunState::kRunning;
  orchestration::Priority priority = orchestration::Priority::kNormal;
  Value inputs;
  std::int64_t created_ms = 0;
  std::int64_t finished_ms = 0;
  std::int64_t deadline_ms = 0;  // wall time; 0: none
  std::int64_t warn_ms = 0;      // when the warning of the deadline is due; 0: none
  std::int64_t cost_microusd = 0;
  std::int64_t budget_microusd = 0;    // 0: no limit; the cost and what is reserved never pass it
  std::int64_t reserved_microusd = 0;  // by ready tasks and leases
  std::uint32_t budget_shares = 0;     // tasks that may share the budget at once (budget_shares.h)
  Cow<CostTable> costs;                // what the cost is made of; empty: nothing yet
  std::uint8_t warned = 0;             // core/budget.h
  bool budget_paused = false;          // it is paused until the budget is raised
  std::string repository;              // empty: no workspaces
  std::string branch;                  // the run branch
  std::string base;                    // where it starts; empty: HEAD of the repository
  std::string start_commit;            // the commit that this was; empty: nobody has looked yet
  std::string head;                    // after the last merge
  TaskError error;
  std::int64_t subscription_microusd = 0;  // at list price, with that of its children; no part of the cost
  std::int64_t extra_usage_microusd = 0;   // part of the cost
  std::int64_t overrun_microusd = 0;       // part of the budget that nobody granted (charge_unreserved)
  std::int64_t cap_microusd = 0;           // in place of a budget (spending.h); 0: none
  std::int64_t capped_microusd = 0;        // what has counted against it
  std::string unattended;  // the daily total that it counts against (spending.h); may be empty
  bool from_issue = false;
  std::string client;  // the MCP client that started it for the principal; empty: none
  std::string principal;
  std::shared_ptr<const orchestration::Labels> labels;  // null: none
  RunId resumed_from;
  std::string traceparent;                                   // of whoever started it; may be empty
  std::string schedule;                                      // that started it; empty: none
  std::int64_t schedule_ms = 0;                              // the instant that it is for
  std::string concurrency_key;                               // of the whole run; empty: none
  bool admitted = true;                                      // it has its place under that key
  std::shared_ptr<const std::map<std::string, Seed>> seeds;  // by task key; null: not resumed
  std::shared_ptr<const Rollback> rollback;                  // null: none; replaced as a whole
  std::shared_ptr<const FinalCheck> final_check;             // likewise; null: it has not begun
  std::shared_ptr<const std::vector<Migration>> migrations;  // likewise; oldest first
  std::shared_ptr<const pb::RunPlan> plan;                   // likewise; run_plan.h
  std::shared_ptr<const pb::QueueRecord> queue_record;       // likewise; merge_line.h
  std::shared_ptr<const pb::OutageHistory> outages;          // likewise; outage.h
  std::shared_ptr<const orchestration::goals::Goal> goal;    // likewise; goal_run.h
  std::vector<std::uint32_t> merge_queue;                    // tasks whose changes wait to land, oldest first
  Cow<Mail> mail;                                            // empty: no signal ever came
  std::shared_ptr<const Lineage> lineage;                    // null: no task started it
  bool paused_by_parent = false;
  std::string outputs;  // JSON map, once it has succeeded; empty: its workflow has none
  TaskTable tasks;
  std::array<std::uint32_t, kTaskStates> counts{};  // tasks by state, groups included
  std::uint32_t open = 0;                           // tasks that are not terminal

  [[nodiscard]] const orchestration::Workflow& definition() const { return *workflow->definition; }
  [[nodiscard]] const orchestration::Task& definition_of(const Task& task) const {
    return definition().tasks[task.definition];
  }
  [[nodiscard]] std::int64_t granted_microusd() const { return budget_microusd - overrun_microusd; }
  [[nodiscard]] const orchestration::Labels& get_labels() const;
  // "build", or "convert.3" for an instance.
  [[nodiscard]] std::string key_of(const Task& task) const;
  // Index of the task with that key, or UINT32_MAX.
  [[nodiscard]] std::uint32_t find(std::string_view key) const;
};

}  // namespace ez::core
