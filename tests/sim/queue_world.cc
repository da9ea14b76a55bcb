#include "queue_world.h"

#include "core/invariants.h"
#include "core/merge_line.h"
#include "orchestration/candidate_size.h"

namespace ez::sim {
namespace {

constexpr int kTroubledSteps = 400;
constexpr int kMaxQueueSteps = 20'000;

std::string queue_task(SeededRandom& random, std::uint64_t number, bool many_kinds) {
  std::string text = "  - {id: t" + std::to_string(number) + ", workspace: write";
  text += many_kinds && random.chance(1, 3) ? ", prompt: work, agent: {type: coder}" : ", run: work";
  if (!random.chance(1, 10)) text += ", verify: check";
  if (many_kinds && random.chance(1, 12)) text += ", secrets: [token]";
  if (many_kinds && number > 0 && random.chance(1, 8)) text += ", dependencies: [t0]";
  return text + "}\n";
}

}  // namespace

QueueWorld::QueueWorld(std::uint64_t seed, Tally& tally)
    : random_(seed),
      tally_(tally),
      long_(seed % 50 == 0),
      calm_(seed % 5 == 1),
      flaky_(!calm_ && random_.chance(1, 4)),
      check_ms_(random_.chance(1, 5) ? 100 : 600'000),
      bad_percent_(long_ ? 1 : random_.below(4) * 8) {
  if (!calm_ && random_.chance(1, 4)) core_.semantics = core::kMergeQueueSemantics - 1;
  for (std::uint64_t i = 0, count = 2 + random_.below(3); i < count; ++i) {
    const bool coder = i == 1 || (i > 1 && random_.chance(1, 3));
    const auto capacity = static_cast<std::uint32_t>(1 + random_.below(long_ ? 8 : 4));
    workers_.push_back(
        {"worker-" + std::to_string(i), coder ? "coder" : "exec", capacity, calm_ || !random_.chance(1, 4)});
    enrol(workers_.back());
  }
  for (std::uint64_t i = 0, count = 1 + random_.below(3); i < count; ++i) start_run();
}

void QueueWorld::start_run() {
  const std::string name = "queue-" + std::to_string(sources_.size());
  std::string text = "name: " + name + "\nrepository: /srv/repo\n";
  if (!random_.chance(1, 5)) text += "branch: shared\n";
  if (random_.chance(1, 2)) text += "gate: check all\n";
  text += std::string("defaults: {retry: {max_attempts: 3, backoff: 1s}, on_failure: ") +
          (random_.chance(1, 2) ? "pause" : "continue") + ", timeout: {start_to_close: 10m}}\ntasks:\n";
  const bool many = long_ && sources_.empty();
  const std::uint64_t count = many ? orchestration::kMaxQueueWindow + 20 : 1 + random_.below(12);
  for (std::uint64_t i = 0; i < count; ++i) text += queue_task(random_, i, !many);
  core_.add_workflow(text);
  sources_[core_.start_run(name)] = text;
}

// Under the same name again, it has lost all that it had. Its old process may still be at work.
void QueueWorld::enrol(Worker& worker) {
  worker.id = core_.add_agent(worker.name, worker.type, worker.capacity, worker.merges);
  observe(Cause::kOther);
}

void QueueWorld::send(core::pb::Command command, Cause cause) {
  core_.send(std::move(command));
  observe(cause);
}

void QueueWorld::control_run(RunId id, core::pb::ControlRun::Action action) {
  core::pb::Command command;
  command.mutable_control_run()->set_run(id.value);
  command.mutable_control_run()->set_action(action);
  send(std::move(command), action == core::pb::ControlRun::CANCEL ? Cause::kPerson : Cause::kOther);
}

void QueueWorld::control_task(RunId id, const std::string& key, core::pb::ControlTask::Action action) {
  core::pb::Command command;
  command.mutable_control_task()->set_run(id.value);
  command.mutable_control_task()->set_task(key);
  command.mutable_control_task()->set_action(action);
  send(std::move(command), Cause::kPerson);
}

void QueueWorld::pause_workflow(RunId id, bool paused) {
  core::pb::Command command;
  command.mutable_set_pause()->set_kind(static_cast<std::uint32_t>(core::PauseKind::kWorkflow));
  command.mutable_set_pause()->set_namespace_("default");
  command.mutable_set_pause()->set_name(core_.run(id).definition().name);
  command.mutable_set_pause()->set_paused(paused);
  send(std::move(command));
}

// A task before the others moves every index.
void QueueWorld::migrate(RunId id) {
  std::string& text = sources_[id];
  text.insert(text.find("tasks:\n") + 7, queue_task(random_, 1'000 + text.size(), false));
  core_.add_workflow(text);
  core::pb::Command command;
  command.mutable_migrate_run()->set_run(id.value);
  send(std::move(command));
}

// People pick changes that a lease has more often than others.
void QueueWorld::interfere() {
  if (waiting_.empty()) return;
  ChangeId id = waiting_[random_.below(waiting_.size())].id;
  for (const Job& job : jobs_) {
    if (!job.own.empty() && job.stage != Job::Stage::kBuild && random_.chance(1, 2))
      id = job.own[random_.below(job.own.size())];
  }
  const Change change = git_.changes[id];
  const std::uint64_t luck = random_.below(16);
  if (luck < 4) {
    ++tally_["cancelled tasks"];
    control_task(change.run, change.task, core::pb::ControlTask::CANCEL);
  } else if (luck < 8) {
    ++tally_["paused runs"];
    control_run(change.run, core::pb::ControlRun::PAUSE);
  } else if (luck < 10) {
    pause_workflow(change.run, true);
  } else if (luck < 12) {
    ++tally_["migrations"];
    migrate(change.run);
  } else if (luck < 15) {
    core::pb::Command command;
    command.mutable_restart_task()->set_run(change.run.value);
    command.mutable_restart_task()->set_task("t0");
    command.mutable_restart_task()->set_redo(true);
    send(std::move(command), Cause::kPerson);
  } else if (!long_) {
    ++tally_["cancelled runs"];
    control_run(change.run, core::pb::ControlRun::CANCEL);
  }
}

void QueueWorld::disturb() {
  const std::uint64_t luck = random_.below(20);
  if (luck < 2) {
    core_.begin_snapshot();
  } else if (luck < 4) {
    ++tally_["crashes"];
    if (!core_.crash()) broken_ = "the state differs after a snapshot and the log behind it";
  } else if (luck < 9) {
    core::pb::Command command;
    for (Job& job : jobs_) {
      // Most of all those that have moved the branch.
      if (job.own.empty() || !random_.chance(job.stage == Job::Stage::kReport ? 3 : 1, 4)) continue;
      ++tally_["lost leases"];
      job.frozen_until = step_ + static_cast<int>(random_.below(40));
      command.mutable_expire_leases()->add_fences(job.lease.fence.value);
    }
    if (!command.has_expire_leases()) return;
    send(std::move(command));
    if (random_.chance(1, 3)) interfere();
  } else if (luck < 10) {
    enrol(workers_[random_.below(workers_.size())]);
  } else if (luck < 12) {
    core_.pass(static_cast<std::int64_t>(random_.below(3'600'000)));
    observe(Cause::kOther);
  } else if (luck < 18) {
    interfere();
  } else if (core_.semantics < core::kMergeQueueSemantics && (waiting_.size() > 2 || step_ > 100)) {
    if (!waiting_.empty()) ++tally_["upgrades with merges waiting"];
    core_.semantics = core::kSemantics;
    if (random_.chance(1, 2)) enrol(workers_[0]);
  }
}

// People resume what is paused, and answer the tasks that wait for them.
void QueueWorld::help() {
  for (const auto& [id, source] : sources_) {
    if (core_.state().find_run(id) == nullptr) continue;
    if (core_.run(id).state == core::RunState::kPaused) control_run(id, core::pb::ControlRun::RESUME);
    if (is_held(id)) pause_workflow(id, false);
    for (std::uint32_t i = 0; i < core_.run(id).tasks.size(); ++i) {
      const core::Task task = core_.run(id).tasks[i];
      if (task.state != core::TaskState::kConflict && task.state != core::TaskState::kPaused) continue;
      const bool settles = task.state == core::TaskState::kConflict && random_.chance(1, 2);
      control_task(id, core_.run(id).key_of(task),
                   settles ? core::pb::ControlTask::APPROVE : core::pb::ControlTask::RETRY);
      if (!settles) continue;
      ++tally_["settled by people"];
      const ChangeId change = ModelGit::id_of(task.get().branch);
      git_.changes[change].conflicts.clear();
      note_arrival(change);
      observe(Cause::kOther);
    }
  }
}

void QueueWorld::step() {
  const std::uint64_t luck = random_.below(100);
  if (luck < 35) {
    hand_out();
  } else if (luck < 85) {
    if (!jobs_.empty()) work(random_.below(jobs_.size()));
  } else if (luck < 88) {
    help();
    core_.pass(2'000);
    observe(Cause::kOther);
  } else if (luck == 88 && trouble_ && sources_.size() < 5) {
    start_run();
  } else if (trouble_ && !calm_) {
    disturb();
  }
}

// In any order.
std::vector<core::pb::Assign::Item> QueueWorld::ready_tasks() {
  std::vector<core::pb::Assign::Item> items = core_.ready_tasks();
  for (std::size_t i = 1; i < items.size(); ++i) std::swap(items[i], items[random_.below(i + 1)]);
  return items;
}

// Work is done before any merge begins, so that the queue is long.
void QueueWorld::pile_up() {
  for (const core::pb::Assign::Item& item : ready_tasks()) {
    const core::Run& run = core_.run(RunId{item.run()});
    const Worker& worker = workers_[run.definition_of(run.tasks[item.task()]).prompt ? 1 : 0];
    Job job = job_of(core_.assign(worker.id, {item}).at(0));
    do_task(job);
    report(job);
  }
  if (waiting_.size() > orchestration::kMaxQueueWindow) ++tally_["queues beyond the window"];
}

std::string QueueWorld::play() {
  if (long_ || random_.chance(1, 2)) pile_up();
  for (; step_ < kMaxQueueSteps && broken_.empty(); ++step_) {
    if (step_ == kTroubledSteps) {
      trouble_ = false;
      core_.semantics = core::kSemantics;
    }
    step();
    if (step_ % (long_ ? 64 : 8) == 0 && broken_.empty()) {
      const auto findings = core::find_broken_invariants(core_.state());
      if (!findings.empty()) broken_ = findings[0];
    }
    if (core_.state().live_runs == 0 && jobs_.empty() && broken_.empty())
      return core_.equals_its_replay() ? "" : "the state differs after a replay of the whole log";
  }
  return "step " + std::to_string(step_) + ": " + (broken_.empty() ? "the queue does not drain" : broken_);
}

}  // namespace ez::sim
