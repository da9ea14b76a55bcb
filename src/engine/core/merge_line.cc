#include "core/merge_line.h"

#include <algorithm>

#include "base/json.h"
#include "core/auction.h"
#include "core/final_check.h"
#include "core/goal_run.h"
#include "core/selection.h"
#include "orchestration/candidate_size.h"
#include "orchestration/file/environment.h"
#include "orchestration/goal/waves.h"
#include "orchestration/resolver.h"

namespace ez::core {

using orchestration::kMaxQueueWindow;

std::string merge_queue_key(const Run& run) {
  // A run's own branch may still get another name (git_run_branch.h), and is never another's.
  const std::string id = to_text(run.id);
  if (run.branch.starts_with("ez/" + id) || run.branch.starts_with("ez-" + id)) return id;
  return run.workflow->namespace_name + "\n" + run.repository + "\n" + run.branch;
}

const Task& task_of(const State& state, QueuedChange change) {
  return state.find_run(change.run)->tasks[change.task];
}

const pb::QueuePlace& place_of(const Task& task) {
  return task.get().queued ? *task.get().queued : pb::QueuePlace::default_instance();
}

const Lease* covering_lease(const State& state, const Task& task) {
  const auto found = state.leases.find(task.fence.valid() ? task.fence : Fence{place_of(task).fence()});
  return found == state.leases.end() || found->second.cancelled ? nullptr : &found->second;
}

bool is_pinned(const State& state, const Task& task) {
  if (covering_lease(state, task) == nullptr) return false;
  return !task.get().landing_head.empty() || (task.fence.valid() && place_of(task).span() == 0);
}

WholeLine merge_line(const State& state, const std::string& key) {
  WholeLine line;
  const auto runs = state.merge_queues.find(key);
  if (runs == state.merge_queues.end()) return line;
  struct Entry {
    bool loose;
    std::uint64_t ticket;
    QueuedChange change;
  };
  std::vector<Entry> entries;
  for (const RunId id : runs->second) {
    const Run* run = state.find_run(id);
    if (run == nullptr) continue;
    const bool held = run->state != RunState::kRunning || state.queues[run->workflow->queue].paused;
    for (std::size_t i = 0; i < std::min(run->merge_queue.size(), kMaxQueueWindow); ++i) {
      const Task& task = run->tasks[run->merge_queue[i]];
      if (!task.get().queued) continue;
      const bool pinned = is_pinned(state, task);
      if (held && !pinned) {
        line.aside.push_back({id, run->merge_queue[i]});
      } else {
        entries.push_back({!pinned, place_of(task).ticket(), {id, run->merge_queue[i]}});
      }
    }
  }
  std::ranges::sort(entries, {}, [](const Entry& entry) { return std::pair(entry.loose, entry.ticket); });
  for (const Entry& entry : entries)
    (line.active.size() < kMaxQueueWindow ? line.active : line.aside).push_back(entry.change);
  return line;
}

const pb::QueueRecord& queue_record(const State& state, const MergeLine& line) {
  const auto knowledge = [](const pb::QueueRecord& record) {
    return std::pair(record.landed() + record.refused(), record.check_ms());
  };
  const pb::QueueRecord* best = &pb::QueueRecord::default_instance();
  for (const QueuedChange change : line) {
    const auto& record = state.find_run(change.run)->queue_record;
    if (record && knowledge(*record) > knowledge(*best)) best = record.get();
  }
  return *best;
}

Candidate candidate_of(const State& state, const Lease& lease) {
  Candidate candidate;
  const Run* run = lease.merge ? state.find_run(lease.run) : nullptr;
  if (run == nullptr || lease.task >= run->tasks.size()) return candidate;
  const pb::QueuePlace& held = place_of(run->tasks[lease.task]);
  if (held.span() == 0 || held.fence() != lease.fence.value) return candidate;
  for (const QueuedChange change : merge_line(state, merge_queue_key(*run)).active) {
    if (place_of(task_of(state, change)).fence() == lease.fence.value) {
      candidate.own.push_back(change);
    } else if (candidate.own.empty() && held.trial()) {
      candidate.ahead.push_back(change);
    }
  }
  return candidate;
}

bool may_hand_back(const Run& run, const Task& task) {
  const orchestration::Task& definition = run.definition_of(task);
  const TaskDetail& detail = task.get();
  // Without a commit it is a person's work that is merged.
  return definition.prompt && !definition.merges && !detail.handed_back && !detail.commit.empty() &&
         task.failures + 1 < definition.retry.max_attempts && contract_of(task) == nullptr &&
         !is_repairing(run, task) && !orchestration::leaves_conflicts_to_person(definition);
}

bool merges_in_batches(const Run& run, const Task& task) {
  if (const goals::Step* step = step_of(run, task.definition)) return goals::is_of_wave(*step);
  return task.instance != kNoInstance && run.definition().gate && run.definition_of(task).prompt;
}

bool have_same_secrets(const orchestration::Task& one, const orchestration::Task& other) {
  if (&one == &other) return true;
  const auto has_none = [](const orchestration::Task& task) {
    return task.secrets.empty() && orchestration::setup_secrets_of(task.environment.get()).empty();
  };
  return (has_none(one) && has_none(other)) || check_surroundings(one) == check_surroundings(other);
}

std::string checked_commit(const Task& task) {
  const TaskDetail& detail = task.get();
  if (detail.head.empty() || detail.merge_evidence.empty()) return detail.head;
  const auto evidence = parse_json(detail.merge_evidence);
  return std::string(evidence.ok() ? evidence->string_or("commit", detail.head) : detail.head);
}

std::pair<std::uint64_t, std::int64_t> merge_order(const Task& task) {
  return {task.get().head_index != 0 ? task.get().head_index : task.done_index, task.ready_ms};
}

}  // namespace ez::core
