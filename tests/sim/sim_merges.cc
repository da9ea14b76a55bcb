// The branches of the simulated world. A branch moves when the log lets a merge land, whatever becomes of its
// agent afterwards; in the end the record of each run has to agree with its branch.
#include "base/json.h"
#include "core/final_check.h"
#include "core/merge_line.h"
#include "world.h"

namespace ez::sim {

// Agents also ask for leases that have ended long ago, as one does that wakes up after it was frozen.
void World::land_merge(const core::Lease& lease) {
  core::pb::Command command;
  command.mutable_land_merge()->set_fence(lease.fence.value);
  command.mutable_land_merge()->set_head("head-" + std::to_string(lease.fence.value));
  kernel_->propose(std::move(command), [this, lease](const Result<core::Reply>& reply) {
    if (!reply.ok()) return;
    if (reply->error) {
      ++tally_.fenced;
      return;
    }
    ++tally_.landed;
    Fence& branch = branches_[lease.run];
    if (lease.fence < branch)
      broken_ = "the branch of " + to_text(lease.run) + " went back to an older merge";
    branch = lease.fence;
  });
}

// Of a batch or a trial: all its changes, or after a conflict the last.
void World::name_changes(const core::Lease& lease, core::pb::ReportResult& result) {
  const core::State& state = kernel_->state();
  const auto known = state.leases.find(lease.fence);
  if (known == state.leases.end()) return;
  for (const core::QueuedChange change : core::candidate_of(state, known->second).own) {
    if (result.outcome() == core::pb::ReportResult::CONFLICT) result.clear_changes();
    core::pb::ReportResult::Change& said = *result.add_changes();
    said.set_run(change.run.value);
    said.set_task(state.find_run(change.run)->key_of(core::task_of(state, change)));
    said.set_head(result.head());
    said.set_evidence(result.evidence());
  }
  if (result.changes_size() > 0) ++tally_.candidates;
}

void World::give_final_verdict(const core::Lease& lease, bool kind, core::pb::ReportResult& result) {
  const core::Run* run = kernel_->state().find_run(lease.run);
  if (run == nullptr || lease.task >= run->tasks.size() || !run->tasks[lease.task].rechecks) return;
  ++tally_.final_checks;
  if (!random_.chance(1, kind ? 6 : 2)) return;
  ++tally_.repairs;
  const core::Task& blamed = run->tasks[static_cast<std::uint32_t>(random_.below(run->tasks.size()))];
  result.set_outcome(core::pb::ReportResult::FAILED);
  result.set_error_code("VERIFY_FAILED");
  result.set_evidence(to_json(Value(Value::Map{{"broken_by", Value::Map{{"task", run->key_of(blamed)}}}})));
}

void World::check_final_tree(const core::Run& run) {
  last_heads_[run.id] = run.head;
  if (run.state != core::RunState::kSucceeded) return;
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    const core::Task& task = run.tasks[i];
    if (task.state != core::TaskState::kSucceeded || task.get().head.empty() ||
        !run.definition_of(task).verify)
      continue;
    const Value verdict = core::final_verdict(task);
    const bool green = verdict.bool_or("passed", false) && verdict.string_or("commit", "") == run.head;
    if (!green && verdict.find("waived_by") == nullptr)
      broken_ = to_text(run.id) + " succeeded, but the check of " + run.key_of(task) +
                " has not passed on its head";
  }
}

// The record may be ahead: by a landing whose answer was lost, or by the result of an agent that never asks.
std::string World::check_branches() const {
  for (const auto& [run, fence] : branches_) {
    const auto recorded = last_heads_.find(run);
    const std::string head = recorded == last_heads_.end() ? "" : recorded->second;
    if (head.empty() || std::stoull(head.substr(head.find('-') + 1)) < fence.value)
      return "the branch of " + to_text(run) + " has a merge that its record lacks";
  }
  return "";
}

}  // namespace ez::sim
