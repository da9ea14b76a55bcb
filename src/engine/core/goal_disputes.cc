#include "core/goal_disputes.h"

#include <algorithm>

#include "base/shortened.h"
#include "core/auction.h"
#include "core/command.pb.h"
#include "core/conversation.h"
#include "core/merge_line.h"
#include "core/merges.h"
#include "core/ready.h"
#include "core/selection.h"
#include "orchestration/goal/corrections.h"
#include "orchestration/goal/dispute_words.h"
#include "orchestration/goal/disputes.h"
#include "orchestration/goal/waves.h"

namespace ez::core {
namespace {

TaskError disputed_error() {
  return {"CHECK_REFUSED", "a check is disputed; the work goes on after the ruling"};
}

void send_back_to_wait(Context& context, Run& run, std::uint32_t index, TaskError why = disputed_error()) {
  if (run.tasks[index].state == TaskState::kWaiting) return;
  end_lease(context, run, index, true);
  leave_merge_queue(context, run, index);
  move(context, run, index, TaskEvent::kRestart);
  Task& task = run.tasks.write(index);
  release_places(context.state, run, task, index, context.freed_keys);
  task.edit().error = std::move(why);
  task.losses = task.delays = 0;
  task.scheduled_ms = 0;
}

void follow_ruling(Context& context, Run& run, std::uint32_t index, const goals::Dispute& dispute,
                   bool waited) {
  const goals::Goal& goal = *run.goal;
  const goals::Step& step = goal.steps[index];
  const bool has_new_check = std::ranges::count(step.dependencies, dispute.step) != 0;
  if (has_new_check) send_back_to_wait(context, run, index);
  if (run.tasks[index].attempt == 0 || step.agent.empty()) return;
  const auto has_test = [&](goals::Index one) { return goal.requirements[one].test_pending; };
  Task& task = run.tasks.write(index);
  if (has_new_check) task.failures = 0;
  if (waited || has_new_check) {
    add_said(context, task, pb::Said::TELL, "ez", goals::ruling_message(goal, dispute));
  } else if (dispute.state == goals::Ruling::kCorrected && goals::corrects_fixture(goal, dispute) &&
             task.state == TaskState::kRunning && std::ranges::any_of(step.requirements, has_test)) {
    add_said(context, task, pb::Said::TELL, "ez", goals::fixture_message(dispute));
  }
}

// What it cost counts; nothing is held against the agent.
void end_unjudged(Context& context, Run& run, const Lease& lease, pb::ReportResult result,
                  const TaskError& why) {
  result.set_outcome(pb::ReportResult::CANCELLED);
  (void)end_selected_attempt(context, run, lease, result, why);
  Task& task = run.tasks.write(lease.task);
  record_attempt(context, task.edit(), task, why, 0);
  task.edit().findings.clear();
}

}  // namespace

bool take_draft(Context& context, Run& run, const Lease& lease, const pb::ReportResult& result) {
  const goals::Step* step = step_of(run, lease.task);
  const auto is_draft = [](const pb::Remark& remark) { return remark.kind() == goals::kDraftRemark; };
  if (step == nullptr || !step->drafting || result.outcome() != pb::ReportResult::FAILED ||
      std::ranges::none_of(result.remarks(), is_draft))
    return false;
  end_unjudged(context, run, lease, result, {});
  goals::Goal goal = *run.goal;
  goal.steps[lease.task].drafting = false;
  goal.due = true;
  send_back_to_wait(context, run, lease.task, {});
  set_goal(context, run, std::move(goal));
  return true;
}

void note_failed_work(Context& context, Run& run, const Lease& lease, const pb::ReportResult& result) {
  const goals::Step* step = step_of(run, lease.task);
  if (step == nullptr || !run.goal->wide || step->role != goals::Role::kWork || result.commit().empty())
    return;
  goals::Goal goal = *run.goal;
  goal.steps[lease.task].left = result.commit().substr(0, 64);
  set_goal(context, run, std::move(goal));
}

bool take_dispute(Context& context, Run& run, const Lease& lease, const pb::ReportResult& result) {
  const goals::Step* step = step_of(run, lease.task);
  if (step == nullptr || step->role != goals::Role::kWork || result.outcome() != pb::ReportResult::FAILED ||
      result.error_code() != "CHECK_REFUSED" || contract_of(run.tasks[lease.task]) != nullptr)
    return false;
  goals::Dispute dispute;
  for (const pb::Remark& remark : result.remarks()) {
    if (remark.kind() == goals::kDisputeRemark)
      dispute.requirement = run.goal->find_requirement(remark.text());
  }
  if (dispute.requirement == goals::kNone ||
      !goals::can_dispute(*run.goal, dispute.requirement, lease.task).ok())
    return false;
  dispute.by = lease.task;
  dispute.reason = result.error_message();
  dispute.work = shortened(result.commit(), 64);
  dispute.base = shortened(result.base(), 64);
  end_unjudged(context, run, lease, result, disputed_error());
  goals::Goal goal = *run.goal;
  goals::dispute_by_task(goal, std::move(dispute), run.tasks[lease.task].started_ms, moment_of(run, context));
  send_back_to_wait(context, run, lease.task);
  set_goal(context, run, std::move(goal));
  return true;
}

void follow_disputes(Context& context, Run& run, const goals::Goal& before) {
  const goals::Goal& goal = *run.goal;
  if (goal.disputes.empty()) return;
  std::vector<const goals::Dispute*> decided;
  for (std::size_t i = 0; i < goal.disputes.size(); ++i) {
    if (!is_pending(goal.disputes[i]) && (i >= before.disputes.size() || is_pending(before.disputes[i])))
      decided.push_back(&goal.disputes[i]);
  }
  for (std::uint32_t i = 0; i < std::min<std::size_t>(before.steps.size(), run.tasks.size()); ++i) {
    if (goal.steps[i].role != goals::Role::kWork || is_terminal(run.tasks[i].state)) continue;
    if (goal.steps[i].dispute != goals::kNone) send_back_to_wait(context, run, i);
    for (const goals::Dispute* dispute : decided)
      follow_ruling(context, run, i, *dispute, dispute->by == i || before.steps[i].dispute == dispute->step);
  }
}

}  // namespace ez::core
