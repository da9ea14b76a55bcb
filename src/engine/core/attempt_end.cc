#include "core/attempt_end.h"

#include "base/field_rules.h"
#include "core/auction.h"
#include "core/budget.h"
#include "core/budget_shares.h"
#include "core/command.pb.h"
#include "core/conversation.h"
#include "core/delay.h"
#include "core/each_budget.h"
#include "core/final_check.h"
#include "core/goal_disputes.h"
#include "core/goal_run.h"
#include "core/held_work.h"
#include "core/merge_leases.h"
#include "core/merges.h"
#include "core/progress.h"
#include "core/ready.h"
#include "core/run_plan.h"
#include "core/selection.h"
#include "core/variables.h"
#include "core/voters.h"

namespace ez::core {
namespace {

constexpr std::size_t kMaxResolverText = 1'000;

// A snapshot with half a character in it cannot be read.
std::string bounded(const std::string& text, std::size_t limit) {
  return std::string(utf8_prefix(text, limit));
}

void take_artifacts(TaskDetail& detail, const pb::ReportResult& command) {
  detail.artifacts.clear();
  for (const pb::Artifact& artifact : command.artifacts()) {
    detail.artifacts.push_back({artifact.name(), artifact.sha256(), artifact.size()});
  }
}

void take_output(TaskDetail& detail, const pb::ReportResult& command) {
  detail.output = command.output();
  detail.output_blob = command.output_blob();
  set_whole_output(detail, command.output_whole());
  detail.error = {};
  detail.remarks.clear();
  for (const pb::Remark& remark : command.remarks()) add_remark(detail, remark);
  take_artifacts(detail, command);
  detail.branch = command.branch();
  detail.commit = command.commit();
  detail.base = command.base();
  detail.changed_files = command.changed_files();
  detail.conflict.clear();
  detail.resolution = nullptr;
  detail.findings.clear();
  detail.evidence = command.evidence();
}

void take_resolution(TaskDetail& detail, const pb::ReportResult& command) {
  detail.resolution = nullptr;
  if (!command.has_resolution()) return;
  Resolution resolution{bounded(command.resolution().agent_type(), kMaxResolverText), {}};
  for (const auto& given : command.resolution().tries()) {
    if (resolution.tries.size() >= orchestration::kMaxResolverTries) break;
    resolution.tries.push_back(
        {bounded(given.error_code(), 64), bounded(given.error_message(), kMaxResolverText)});
  }
  detail.resolution = std::make_shared<const Resolution>(std::move(resolution));
}

// The transcripts of the resolver and the sides of a conflict, beside what the attempt left.
void add_merge_artifacts(TaskDetail& detail, const pb::ReportResult& command) {
  for (const pb::Artifact& artifact : command.artifacts()) {
    std::erase_if(detail.artifacts, [&](const Artifact& kept) { return kept.name == artifact.name(); });
    detail.artifacts.push_back({artifact.name(), artifact.sha256(), artifact.size()});
  }
}

void take_knowledge(Task& task, std::uint32_t attempt, const std::string& report) {
  TaskDetail& detail = task.edit();
  detail.knowledge[attempt] = report;
  if (detail.knowledge.size() > kMaxAttemptRecords) detail.knowledge.erase(detail.knowledge.begin());
}

TaskError error_of(const pb::ReportResult& command) {
  return {command.error_code().empty() ? "COMMAND_FAILED" : bounded(command.error_code(), 64),
          bounded(command.error_message(), 4096), command.final()};
}

// The attempt ended because its agent did, not because of the work: it does not count against max_attempts.
bool lost(const pb::ReportResult& command) {
  return command.outcome() == pb::ReportResult::CANCELLED || command.error_code() == "SHUTTING_DOWN";
}

// Whether the attempt leaves its work to a person.
bool hold(Context& context, Run& run, std::uint32_t index, const pb::ReportResult& command) {
  if (command.outcome() != pb::ReportResult::CONFLICT || !holds_work(command.error_code()) ||
      command.branch().empty() ||
      run.definition_of(run.tasks[index]).workspace != orchestration::WorkspaceMode::kWrite)
    return false;
  TaskDetail& detail = run.tasks.write(index).edit();
  take_output(detail, command);
  detail.conflict = bounded(command.conflict(), kMaxInlineBytes);
  detail.error = error_of(command);
  // For the next attempt, should the person ask for one.
  if (command.error_code() == kReviewNeeded)
    detail.findings = "The work was not taken: " + detail.error.message;
  move(context, run, index, TaskEvent::kConflictFound);
  return true;
}

// Whether the task merges a commit of others in the place of work of its own.
bool adopt_commit(Run& run, std::uint32_t index) {
  const auto& merges = run.definition_of(run.tasks[index]).merges;
  if (!merges) return false;
  const auto given = evaluate(run, &run.tasks[index], *merges);
  if (!given.ok()) return false;
  TaskDetail& detail = run.tasks.write(index).edit();
  detail.branch = given->string_or("branch", "");
  detail.commit = given->string_or("commit", "");
  return true;
}

void executed(Context& context, Run& run, const Lease& lease, const pb::ReportResult& command) {
  const std::uint32_t index = lease.task;
  if (!command.knowledge().empty())
    take_knowledge(run.tasks.write(index), lease.attempt, command.knowledge());
  // All attempts before the first merge begin with the same commit, also when the repository moves on.
  if (context.semantics >= 4 && run.start_commit.empty() && run.head.empty())
    run.start_commit = command.base();
  if (command.outcome() != pb::ReportResult::SUCCEEDED && command.keep_artifacts())
    take_artifacts(run.tasks.write(index).edit(), command);
  const bool unvoted = !run.definition_of(run.tasks[index]).quorum.is_null() &&
                       !note_vote(context.state, run.workflow->namespace_name, command.evidence());
  if (const auto refused = judge_goal_attempt(context, run, index, command)) {
    pb::ReportResult failed = command;
    failed.clear_remarks();
    failed.set_outcome(pb::ReportResult::FAILED);
    failed.set_final(refused->final);
    failed.set_error_code(refused->code);
    failed.set_error_message(refused->message);
    failed.set_findings("What was handed in was not taken: " + refused->message);
    return executed(context, run, lease, failed);
  }
  if (take_question(context, run, lease, command) || take_dispute(context, run, lease, command) ||
      take_draft(context, run, lease, command))
    return;
  if (run.plan && end_selected_attempt(context, run, lease, command, error_of(command))) return;
  if (hold(context, run, index, command)) return;
  if (unvoted && command.outcome() == pb::ReportResult::SUCCEEDED) {
    return attempt_failed(context, run, index,
                          {"QUORUM_NOT_REACHED",
                           "the worker held no vote: a task with `quorum` needs `ez agent` of this version"},
                          0, false, false);
  }
  if (command.outcome() != pb::ReportResult::SUCCEEDED) {
    if (put_off(context, run, index, lease, command, error_of(command))) return;
    if (wait_for_larger_share(context, run, lease, command, error_of(command))) return;
    note_failed_work(context, run, lease, command);
    if (!command.findings().empty() || !run.tasks[index].get().findings.empty())
      run.tasks.write(index).edit().findings = bounded(command.findings(), kMaxFindingsBytes);
    return attempt_failed(context, run, index, error_of(command), command.exit_code(), command.final(),
                          lost(command));
  }
  {
    Task& task = run.tasks.write(index);
    // Tasks that only answer need no detail record: it is the common case of a large fleet.
    if (task.detail || !command.output().empty() || !command.output_blob().empty() ||
        command.artifacts_size() > 0 || !command.commit().empty() || command.remarks_size() > 0) {
      take_output(task.edit(), command);
      remark_on_unheard(task);
    }
  }
  note_budget_stop(context, run, index);
  if (run.plan) note_duration(context, run, lease);
  const bool merges = run.definition_of(run.tasks[index]).workspace == orchestration::WorkspaceMode::kWrite &&
                      !command.commit().empty();
  if (adopt_commit(run, index) || merges) {
    // Until a merge has been timed, this says whether the run's checks are worth speculating on.
    if (context.semantics >= kMergeQueueSemantics && command.check_ms() > 0 && !run.queue_record &&
        !run.definition().gate)
      edit_queue_record(run).set_check_ms(command.check_ms());
    queue_merge(context, run, index);
  } else {
    complete(context, run, index, TaskEvent::kSucceed);
  }
}

// Of tasks that change the same lines, one lands in each round. Losing a round is no fault of the work, so it
// uses none of the task's attempts. A resolver is cheaper than doing the work a third time.
bool may_lose_round(const Context& context, const Run& run, const Task& task) {
  constexpr std::uint32_t kMaxFreeRounds = 4;
  return context.semantics >= kStrictChecksSemantics && !run.definition_of(task).resolver &&
         task.attempt <= task.failures + kMaxFreeRounds;
}

void merged(Context& context, Run& run, const Lease& lease, const pb::ReportResult& command) {
  const std::uint32_t index = lease.task;
  Task& task = run.tasks.write(index);
  if (lost(command) && ++task.losses < kMaxLosses) {
    move(context, run, index, TaskEvent::kQueueMerge);
    return queue_merge(context, run, index);
  }
  rename_branch(run, task, command.into());
  note_plain_merge(context, run, lease, command);
  // A worker that leaves a conflict to the task's agent says what that one has to know.
  const bool handed_back =
      context.semantics >= kMergeQueueSemantics && may_hand_back(run, task) && !command.findings().empty();
  const bool conflict_goes_back = handed_back && command.outcome() == pb::ReportResult::CONFLICT;
  const bool is_free = conflict_goes_back && may_lose_round(context, run, task);
  judge_merged_contract(context, run, task, command);
  TaskDetail& detail = task.edit();
  detail.handed_back = detail.handed_back || (handed_back && !is_free);
  take_resolution(detail, command);
  if (command.has_resolution() || context.semantics >= 5) add_merge_artifacts(detail, command);
  for (const pb::Remark& remark : command.remarks()) add_remark(detail, remark);
  switch (conflict_goes_back ? pb::ReportResult::FAILED : command.outcome()) {
    case pb::ReportResult::SUCCEEDED:
      detail.head = command.head();
      detail.head_index = 0;
      detail.merge_evidence = command.evidence();
      detail.conflict.clear();
      run.head = command.head();
      note_heard(task, command.heard());
      remark_on_unheard(task);
      complete(context, run, index, TaskEvent::kSucceed);
      return leave_merge_queue(context, run, index);
    case pb::ReportResult::CONFLICT:
      detail.conflict = bounded(command.conflict(), kMaxInlineBytes);
      detail.error = error_of(command);
      move(context, run, index, TaskEvent::kConflictFound);
      return leave_merge_queue(context, run, index);
    default:
      // The check failed on the merged tree (or git did): the work is done again from the new head.
      if (context.semantics >= 5) detail.findings = bounded(command.findings(), kMaxFindingsBytes);
      leave_merge_queue(context, run, index);
      attempt_failed(context, run, index, error_of(command), command.exit_code(), command.final(), false);
      if (is_free && run.tasks[index].state == TaskState::kBackoff) --run.tasks.write(index).failures;
  }
}

}  // namespace

void add_remark(TaskDetail& detail, const pb::Remark& remark) {
  if (detail.remarks.size() >= kMaxRemarks) return;
  Remark kept{bounded(remark.kind(), 64), bounded(remark.text(), kMaxRemarkBytes), {}};
  for (const std::string& file : remark.files()) {
    if (kept.files.size() < kMaxRemarkFiles) kept.files.push_back(file);
  }
  detail.remarks.push_back(std::move(kept));
}

void end_attempt(Context& context, Run& run, const Lease& lease, const pb::ReportResult& command) {
  if (run.tasks[lease.task].rechecks) {
    end_final_check(context, run, lease.task, command, lost(command));
  } else if (holds_candidate(run.tasks[lease.task])) {
    end_candidate(context, run, lease, command, lost(command));
  } else if (lease.merge) {
    merged(context, run, lease, command);
  } else {
    executed(context, run, lease, command);
  }
}

void lose_lease(Context& context, Fence fence, const std::string& reason, bool undelivered) {
  State& state = context.state;
  const auto found = state.leases.find(fence);
  if (found == state.leases.end()) return;
  const Lease lease = found->second;
  const auto settle_lost = [&](Run& run) {
    if (undelivered) {
      (void)settle_reserve(context, run, lease, 0);  // it never began
    } else {
      forfeit_reserve(context, run, lease);
    }
  };
  if (lease.cancelled) {
    state.remove_lease(fence);
    context.effects.ended.push_back(fence);
    if (Run* run = state.write_run(lease.run)) {
      settle_lost(*run);
      settle(context, *run);
    }
    return;
  }
  Run& run = *state.write_run(lease.run);
  end_lease(context, run, lease.task, false);
  settle_lost(run);
  if (undelivered && !lease.merge) {
    // It never began: no attempt failed, and there is nothing to wait for.
    release_places(state, run, run.tasks.write(lease.task), lease.task, context.freed_keys);
    move(context, run, lease.task, TaskEvent::kBackOff);
    enqueue(context, run, lease.task);
    return settle(context, run);
  }
  pb::ReportResult lost;
  lost.set_outcome(pb::ReportResult::CANCELLED);
  lost.set_error_code("LEASE_EXPIRED");
  lost.set_error_message(reason);
  end_attempt(context, run, lease, lost);
  settle(context, run);
}

void retry_task(Context& context, Run& run, std::uint32_t index) {
  Task& task = run.tasks.write(index);
  // After a conflict it still holds its places, by the age that it is about to lose.
  release_places(context.state, run, task, index, context.freed_keys);
  if (task.get().selection) retry_selection(task);
  task.failures = 0;
  task.losses = 0;
  task.delays = 0;
  task.share_level = 0;
  task.scheduled_ms = context.now_ms;
  enqueue(context, run, index);
}

}  // namespace ez::core
