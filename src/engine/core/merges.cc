#include "core/merges.h"

#include <utility>

#include "core/final_check.h"
#include "core/goal_run.h"
#include "core/goal_sync.h"
#include "core/ready.h"
#include "core/take_over.h"
#include "orchestration/candidate_size.h"

namespace ez::core {
namespace {

using Place = pb::QueuePlace;

void make_merge_ready(Context& context, Run& run, std::uint32_t index, std::int64_t since_ms) {
  run.tasks.write(index).ready_ms = since_ms;
  move(context, run, index, TaskEvent::kEnqueueMerge);
  if (run.state == RunState::kPaused) return;
  push_ready(context.state, run, index);
  context.effects.ready_grew = true;
}

void give_place(Context& context, Run& run, std::uint32_t index) {
  const Task& task = run.tasks[index];
  // What a branch holds, and what a repair has to pass, only a plain merge knows.
  const bool alone = task.get().commit.empty() || run.definition_of(task).merges || is_repairing(run, task) ||
                     is_sync(run, index);
  // No two changes of a run are queued at the same time, so that the time keeps their order (merge_order).
  std::int64_t queued_ms = context.now_ms;
  if (const auto own = std::find(run.merge_queue.rbegin(), run.merge_queue.rend(), index);
      run.merge_queue.rend() - own > 1)
    queued_ms = std::max(queued_ms, place_of(run.tasks[own[1]]).queued_ms() + 1);
  Place& place = edit_place(context.state, {run.id, index});
  place.set_ticket(context.state.next_fence++);
  place.set_queued_ms(queued_ms);
  place.set_alone(alone);
}

// One look at one queue.
class QueueStep {
 public:
  QueueStep(Context& context, const std::string& key) : context_(context), state_(context.state) {
    // Those that were accepted before the log had this queue.
    for (const RunId id : state_.merge_queues.at(key)) {
      if (state_.find_run(id)->tasks[state_.find_run(id)->merge_queue.front()].get().queued) continue;
      Run& run = *state_.write_run(id);
      for (const std::uint32_t index : run.merge_queue) give_place(context, run, index);
    }
    WholeLine whole = merge_line(state_, key);
    line_ = std::move(whole.active);
    aside_ = std::move(whole.aside);
  }

  void take() {
    for (const QueuedChange change : aside_) {
      start_anew(change);
      forget_ended_lease(change);
      withdraw(change);
      if (place(change).after() != 0) edit_place(state_, change).set_after(0);
    }
    for (std::size_t i = first_outdated(); i < line_.size(); ++i) start_anew(line_[i]);
    for (std::size_t i = 0; i < line_.size(); ++i) {
      forget_ended_lease(line_[i]);
      if (place(line_[i]).after() != ticket_ahead(i)) edit_place(state_, line_[i]).set_after(ticket_ahead(i));
    }
    if (!line_.empty()) offer();
  }

 private:
  [[nodiscard]] const Task& task(QueuedChange change) const { return task_of(state_, change); }
  [[nodiscard]] const Place& place(QueuedChange change) const { return place_of(task(change)); }
  [[nodiscard]] bool is_covered(QueuedChange change) const {
    return covering_lease(state_, task(change)) != nullptr;
  }
  [[nodiscard]] std::uint64_t ticket_ahead(std::size_t i) const {
    return place(line_[i == 0 ? 0 : i - 1]).ticket();
  }
  // Nothing is checked on top of it.
  [[nodiscard]] bool blocks(QueuedChange change) const {
    const Place& its = place(change);
    return its.alone() || its.verdict() == Place::SUSPECT || its.verdict() == Place::FAILED;
  }

  // Whether the candidate that this change holds still has all its changes.
  [[nodiscard]] bool is_whole(std::size_t first) const {
    const Task& holder = task(line_[first]);
    if (!holder.fence.valid() || is_pinned(state_, holder)) return true;
    const std::size_t end = first + place_of(holder).span();
    for (std::size_t i = first; i < end; ++i) {
      if (i == line_.size() || place(line_[i]).fence() != holder.fence.value || place(line_[i]).alone())
        return false;
    }
    return true;
  }

  [[nodiscard]] std::size_t first_outdated() const {
    for (std::size_t i = 0; i < line_.size(); ++i) {
      const std::uint64_t after = place(line_[i]).after();
      if ((after != 0 && after != ticket_ahead(i)) || !is_whole(i)) return i;
      if (blocks(line_[i])) return i + 1;
    }
    return line_.size();
  }

  // Ends its candidate, and forgets its verdict.
  void start_anew(QueuedChange change) {
    if (is_pinned(state_, task(change))) return;
    if (const Lease* lease = covering_lease(state_, task(change))) {
      const std::uint32_t holder = lease->task;
      Run& run = *state_.write_run(lease->run);
      end_lease(context_, run, holder, true);
      move(context_, run, holder, TaskEvent::kQueueMerge);
    }
    if (place(change).verdict() == Place::NONE) return;
    Place& its = edit_place(state_, change);
    its.set_verdict(Place::NONE);
    its.clear_evidence();
  }

  void forget_ended_lease(QueuedChange change) {
    if (place(change).fence() == 0 || is_covered(change)) return;
    const bool landing = !task(change).get().landing_head.empty();
    Run& run = *state_.write_run(change.run);
    keep_landing(run, run.tasks.write(change.task));
    Place& its = edit_place(state_, change);
    if (landing) its.set_losses(its.losses() + 1);
    its.set_fence(0);
    its.set_span(0);
  }

  void withdraw(QueuedChange change) {
    if (task(change).state == TaskState::kMergeReady)
      move(context_, *state_.write_run(change.run), change.task, TaskEvent::kQueueMerge);
  }

  // The place of the change with which the next trial begins; 0: there is none.
  [[nodiscard]] std::size_t next_trial() const {
    // Where only older workers merge, nobody would take it.
    if (const Lease* front = covering_lease(state_, task(line_[0]))) {
      if (!state_.agents.at(front->agent).merges) return 0;
    }
    if (context_.semantics >= kItemBatchSemantics &&
        merges_in_batches(*state_.find_run(line_[0].run), task(line_[0])))
      return 0;
    const pb::QueueRecord& record = queue_record(state_, line_);
    if (!orchestration::is_worth_speculating(record.check_ms(), record.overhead_ms())) return 0;
    for (std::size_t i = 0; i < line_.size(); ++i) {
      const Place& its = place(line_[i]);
      if (!is_covered(line_[i]) && its.verdict() != Place::PASSED)
        return its.alone() || its.verdict() == Place::FAILED ? 0 : i;
      if (blocks(line_[i])) return 0;
    }
    return 0;
  }

  // How many changes a lease takes is decided when a worker comes for it (merge_leases.h).
  void offer() {
    const std::size_t trial = next_trial();
    for (std::size_t i = 0; i < line_.size(); ++i) {
      const QueuedChange change = line_[i];
      const bool wanted = i == 0 ? !is_covered(change) : i == trial;
      if (!wanted || place(change).trial() != (i != 0)) withdraw(change);
      if (!wanted || task(change).state == TaskState::kMergeReady) continue;
      edit_place(state_, change).set_trial(i != 0);
      // A trial goes behind all work that is ready now.
      make_merge_ready(context_, *state_.write_run(change.run), change.task,
                       i == 0 ? place(change).queued_ms() : context_.now_ms);
    }
  }

  Context& context_;
  State& state_;
  MergeLine line_;
  MergeLine aside_;
};

}  // namespace

void queue_merge(Context& context, Run& run, std::uint32_t index) {
  const bool shared = context.semantics >= kMergeQueueSemantics;
  if (run.tasks[index].state != TaskState::kMergeQueued) {
    move(context, run, index, TaskEvent::kQueueMerge);
    if (std::ranges::find(run.merge_queue, index) == run.merge_queue.end()) {
      // Behind changes without a place it gets its own when they do.
      const bool placed = run.merge_queue.empty() || run.tasks[run.merge_queue.front()].get().queued;
      run.merge_queue.push_back(index);
      context.state.merge_queues[merge_queue_key(run)].insert(run.id);
      if (shared && placed) give_place(context, run, index);
    }
  }
  if (!shared && run.merge_queue.front() == index) make_merge_ready(context, run, index, context.now_ms);
}

void leave_merge_queue(Context& context, Run& run, std::uint32_t index) {
  const auto place = std::ranges::find(run.merge_queue, index);
  if (place == run.merge_queue.end()) return;
  const bool front = place == run.merge_queue.begin();
  run.merge_queue.erase(place);
  if (front && !run.merge_queue.empty() && context.semantics < kMergeQueueSemantics)
    queue_merge(context, run, run.merge_queue.front());
}

void note_merge_step(Context& context, Run& run, Task& task, TaskState to) {
  touch_merge_queue(context, run);
  if (is_in_merge_queue(to) || !task.get().queued) return;
  keep_landing(run, task);
  if (to == TaskState::kSucceeded) {
    task.ready_ms = place_of(task).queued_ms();
    // Its agent's session was kept in case the change went back to it.
    // Replicas of earlier releases, which must decide alike, know a job by its name alone.
    const bool may_be_continued =
        context.semantics >= kSpendingSemantics && read_job_record({}, run.definition().name).is_change();
    const goals::Step* step = step_of(run, task.definition);
    if (run.definition_of(task).prompt && !may_be_continued && (step == nullptr || !step->is_job))
      std::erase_if(task.edit().artifacts, [](const Artifact& one) { return one.name == kKeptSession; });
  }
  task.edit().queued = nullptr;
}

void touch_merge_queue(Context& context, const Run& run) {
  context.merge_queues.insert(merge_queue_key(run));
}

void advance_merge_queues(Context& context) {
  State& state = context.state;
  for (const std::string& key : std::exchange(context.merge_queues, {})) {
    const auto runs = state.merge_queues.find(key);
    if (runs == state.merge_queues.end()) continue;
    std::erase_if(runs->second, [&](RunId id) {
      const Run* run = state.find_run(id);
      return run == nullptr || run->merge_queue.empty();
    });
    if (runs->second.empty()) {
      state.merge_queues.erase(runs);
    } else if (context.semantics >= kMergeQueueSemantics) {
      QueueStep(context, key).take();
    }
  }
}

void keep_landing(Run& run, Task& task) {
  if (task.get().landing_head.empty()) return;
  TaskDetail& detail = task.edit();
  run.head = detail.head = std::exchange(detail.landing_head, {});
  detail.head_index = 0;
  rename_branch(run, task, std::exchange(detail.landing_branch, {}));
}

void rename_branch(Run& run, const Task& task, const std::string& name) {
  if (name.empty() || name == run.branch) return;
  const std::string key = merge_queue_key(run);
  std::string before = std::exchange(run.branch, name);
  if (task.get().queued && merge_queue_key(run) != key) run.branch = std::move(before);
}

pb::QueuePlace& edit_place(State& state, QueuedChange change) {
  Task& task = state.write_run(change.run)->tasks.write(change.task);
  const auto copy = std::make_shared<pb::QueuePlace>(place_of(task));
  task.edit().queued = copy;
  return *copy;
}

pb::QueueRecord& edit_queue_record(Run& run) {
  const auto copy = std::make_shared<pb::QueueRecord>();
  if (run.queue_record) *copy = *run.queue_record;
  run.queue_record = copy;
  return *copy;
}

}  // namespace ez::core
