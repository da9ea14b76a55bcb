// The merge queue of a branch, as it stands (docs/workflows/merge-queue.md). Nothing here changes the state.
//
// The accepted changes of all runs that merge into one branch stand in one line, oldest first. A lease is
// held by one task and has that task's change and some behind it:
//
//   plain merge   one change at the front. It may conflict, call the resolver, and be blamed.
//   batch         several changes at the front, or those that have passed. They land together or not at all.
//   trial         changes further back, checked on top of all that is ahead of them. It never lands.
//
// Batches and trials are the candidates. One that fails blames nobody: it narrows the search, until the
// culprit is at the front by itself.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "core/merge_queue.pb.h"
#include "core/state.h"

namespace ez::core {

inline constexpr std::uint32_t kMergeQueueSemantics = 7;

struct QueuedChange {
  RunId run;
  std::uint32_t task = 0;
  friend bool operator==(const QueuedChange&, const QueuedChange&) = default;
};
using MergeLine = std::vector<QueuedChange>;

[[nodiscard]] constexpr bool is_in_merge_queue(TaskState state) {
  return state == TaskState::kMergeQueued || state == TaskState::kMergeReady || state == TaskState::kMerging;
}

// Equal for runs that share a queue.
[[nodiscard]] std::string merge_queue_key(const Run& run);
[[nodiscard]] const Task& task_of(const State& state, QueuedChange change);
// All zero for a task that has none.
[[nodiscard]] const pb::QueuePlace& place_of(const Task& task);
// The lease that has the change; null: none.
[[nodiscard]] const Lease* covering_lease(const State& state, const Task& task);
// Its lease is left to finish whatever happens to the queue: a plain merge, or a batch that is landing.
[[nodiscard]] bool is_pinned(const State& state, const Task& task);

struct WholeLine {
  MergeLine active;  // the front first; at most kMaxQueueWindow
  MergeLine aside;   // of paused runs and workflows, and the first of each run beyond the window
};
[[nodiscard]] WholeLine merge_line(const State& state, const std::string& key);
// The best informed among the runs of the line.
[[nodiscard]] const pb::QueueRecord& queue_record(const State& state, const MergeLine& line);

struct Candidate {
  MergeLine ahead;  // of a trial
  MergeLine own;    // empty: the lease is no candidate's
};
[[nodiscard]] Candidate candidate_of(const State& state, const Lease& lease);

// Whether a change that conflicts, or fails on the merged tree, goes back to its agent before the resolver or
// a person is asked. That happens once.
[[nodiscard]] bool may_hand_back(const Run& run, const Task& task);
// Whether one lease may run the checks of both: it is given the secrets of one task only.
[[nodiscard]] bool have_same_secrets(const orchestration::Task& one, const orchestration::Task& other);
// The commit of the run's branch on which the task's check passed when it landed; empty: it has not landed.
[[nodiscard]] std::string checked_commit(const Task& task);
// Sorts the tasks of a run as they landed. The changes of a batch end with one record of the log.
[[nodiscard]] std::pair<std::uint64_t, std::int64_t> merge_order(const Task& task);

// An agent's item of a for_each, in a run with a gate: one check takes all that wait, and none is on trial.
[[nodiscard]] bool merges_in_batches(const Run& run, const Task& task);

}  // namespace ez::core
