// What the merge queue promises, checked after every command against the world's own list of who waits.
#include "core/merge_line.h"
#include "queue_world.h"

namespace ez::sim {

void QueueWorld::expect(bool holds, const char* text, ChangeId id) {
  if (!holds && broken_.empty())
    broken_ = "the change of " + to_text(git_.changes[id].run) + "/" + git_.changes[id].task + " " + text;
}

const core::Task& QueueWorld::task_of(ChangeId id) const {
  const core::Run& run = core_.run(git_.changes[id].run);
  return run.tasks[run.find(git_.changes[id].task)];
}

bool QueueWorld::is_held(RunId id) const {
  const core::Run& run = core_.run(id);
  return run.state == core::RunState::kPaused || core_.state().queues[run.workflow->queue].paused;
}

// Until the log had one queue for a branch, the changes of different runs were in no order.
void QueueWorld::note_arrival(ChangeId id) {
  const bool in_order = core_.semantics >= core::kMergeQueueSemantics &&
                        std::ranges::all_of(waiting_, [](const Waiting& one) { return one.ticket != 0; });
  waiting_.push_back({id, 0, in_order});
}

void QueueWorld::observe(Cause cause) {
  std::vector<Waiting> staying, moved;
  for (Waiting& waiting : waiting_) {
    const core::Task& task = task_of(waiting.id);
    if (!core::is_in_merge_queue(task.state)) {
      check_departure(waiting, task, cause);
      continue;
    }
    const bool had_moved = waiting.moved;
    check_place(waiting, task, cause);
    (waiting.moved == had_moved ? staying : moved).push_back(waiting);
  }
  staying.insert(staying.end(), moved.begin(), moved.end());
  waiting_ = std::move(staying);
  check_records();
}

// Nothing starves: a change gives up its place once at most.
void QueueWorld::check_place(Waiting& waiting, const core::Task& task, Cause cause) {
  const core::pb::QueuePlace& place = core::place_of(task);
  waiting.plain = task.fence.valid() && place.span() == 0;
  if (waiting.ticket != 0 && waiting.ticket != place.ticket()) {
    expect(cause == Cause::kConflict && !waiting.moved, "has lost its place", waiting.id);
    waiting.moved = true;
  }
  waiting.ticket = place.ticket();
}

void QueueWorld::check_departure(const Waiting& waiting, const core::Task& task, Cause cause) {
  const ChangeId id = waiting.id;
  const History& branch = git_.branches[core_.run(git_.changes[id].run).branch];
  if (task.state == core::TaskState::kSucceeded) {
    ++tally_["landed changes"];
    expect(has(branch, id), "has succeeded, and is not on the branch", id);
    expect(git_.contains(task.get().head, id), "has the merge commit of another", id);
    return expect(git_.contains(core::checked_commit(task), id), "has the verdict of another", id);
  }
  if (cause == Cause::kPerson) return;
  expect(waiting.plain, "was blamed without a merge of its own", id);
  const std::string& code = task.get().error.code;
  if (code == "MERGE_CONFLICT") {
    ++tally_["conflicts sent back"];
    expect(git_.conflicts(id, branch), "was blamed for a conflict that it does not have", id);
  } else if (code == "VERIFY_FAILED") {
    ++tally_["culprits"];
    expect(flaky_ || git_.fails(id, branch), "is good, and was blamed", id);
  } else {
    ++tally_["timeouts"];
    expect(code == "TASK_TIMEOUT" || code == "LEASE_EXPIRED", "has left the queue for no reason", id);
  }
}

// A lease has only changes that wait, and none that is older stays behind.
void QueueWorld::check_lease(const Job& job) {
  if (job.own.empty()) return;
  ++tally_[job.trial ? "trials" : job.candidate ? "batches" : "plain merges"];
  const core::Agent& agent = core_.state().agents.at(job.lease.agent);
  expect(agent.merges || !(job.candidate || job.trial), "is too much for an older worker", job.own.front());
  if (git_.changes[job.own.front()].run != git_.changes[job.own.back()].run)
    ++tally_["candidates of two runs"];
  History all = job.ahead;
  all.insert(all.end(), job.own.begin(), job.own.end());
  std::size_t found = 0;
  std::vector<const Waiting*> passed_over;
  for (const Waiting& waiting : waiting_) {
    const RunId run = git_.changes[waiting.id].run;
    if (!has(all, waiting.id)) {
      if (!is_held(run) && core_.run(run).branch == job.branch) passed_over.push_back(&waiting);
      continue;
    }
    ++found;
    if (!has(job.own, waiting.id)) continue;
    expect(!is_held(run), "is merged while it is paused", waiting.id);
    const core::Run& of_lease = core_.run(job.lease.run);
    expect(core_.run(run).definition_of(task_of(waiting.id)).secrets.size() ==
               of_lease.definition_of(of_lease.tasks[job.lease.task]).secrets.size(),
           "is checked with the secrets of another", waiting.id);
    for (const Waiting* older : passed_over) {
      expect(git_.changes[older->id].run != run && !(older->in_order && waiting.in_order),
             "goes before an older one", waiting.id);
    }
  }
  expect(found == all.size(), "is merged with one that has left the queue", job.own.front());
}

// The branch is about to move to the head of that job.
void QueueWorld::check_move(const Job& job) {
  const ChangeId last = job.head.back();
  expect(green_trees_.contains(ModelGit::tree_of(job.head)), "lands with a tree that has not passed", last);
  expect(!git_.fails_gate(job.head), "lands with a red tree", last);
  History prefix = job.base, unchecked;
  for (std::size_t i = job.base.size(); i < job.head.size(); ++i) {
    const ChangeId id = job.head[i];
    const core::Task& task = task_of(id);
    expect(!has(prefix, id) &&
               (task.state != core::TaskState::kSucceeded || task.get().branch != ModelGit::name_of(id)),
           "lands twice", id);
    expect(task.get().landing_head == job.result.head() || git_.contains(task.get().head, id) ||
               git_.contains(core_.run(git_.changes[id].run).head, id),
           "lands without a record", id);
    prefix.push_back(id);
    unchecked.push_back(id);
    const std::string tree = ModelGit::tree_of(prefix);
    std::erase_if(unchecked, [&](ChangeId one) { return passed_.contains({one, tree}); });
    last_landed_[git_.changes[id].run] = id;
  }
  expect(unchecked.empty(), "lands with a change whose check has not passed", last);
}

// The head of a run has all that the branch has of it, or the lease that landed it is still open.
void QueueWorld::check_records() {
  for (const auto& [run, id] : last_landed_) {
    expect(git_.contains(core_.run(run).head, id) || git_.contains(task_of(id).get().landing_head, id),
           "is on the branch, and the record lacks it", id);
  }
}

}  // namespace ez::sim
