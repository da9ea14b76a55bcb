#include "core/apply.h"

#include <algorithm>

#include "core/commands/command.h"
#include "core/merges.h"
#include "core/schedule.h"

namespace ez::core {
namespace {

Status carry_out(Context& context, const pb::Command& command) {
  switch (command.body_case()) {
    case pb::Command::kRegisterWorkflow:
      return apply_register_workflow(context, command.register_workflow());
    case pb::Command::kStartRun:
      return apply_start_run(context, command.start_run());
    case pb::Command::kControlRun:
      return apply_control_run(context, command.control_run());
    case pb::Command::kControlTask:
      return apply_control_task(context, command.control_task());
    case pb::Command::kRegisterAgent:
      return apply_register_agent(context, command.register_agent());
    case pb::Command::kRemoveAgent:
      return apply_remove_agent(context, command.remove_agent());
    case pb::Command::kAssign:
      return apply_assign(context, command.assign());
    case pb::Command::kReportResult:
      apply_report_result(context, command.report_result());
      break;
    case pb::Command::kLandMerge:
      return apply_land_merge(context, command.land_merge());
    case pb::Command::kChangeGoal:
      return apply_change_goal(context, command.change_goal());
    case pb::Command::kExpireLeases:
      apply_expire_leases(context, command.expire_leases());
      break;
    case pb::Command::kTick:
      apply_tick(context, command.tick());
      break;
    case pb::Command::kAdjustBudget:
      return apply_adjust_budget(context, command.adjust_budget());
    case pb::Command::kRestartTask:
      return apply_restart_task(context, command.restart_task());
    case pb::Command::kSetNamespace:
      return apply_set_namespace(context, command.set_namespace());
    case pb::Command::kSetPause:
      return apply_set_pause(context, command.set_pause());
    case pb::Command::kTellTask:
      return apply_tell_task(context, command.tell_task());
    case pb::Command::kSendSignal:
      return apply_send_signal(context, command.send_signal());
    case pb::Command::kSetSchedule:
      return apply_set_schedule(context, command.set_schedule());
    case pb::Command::kControlSchedule:
      return apply_control_schedule(context, command.control_schedule());
    case pb::Command::kBackfillSchedule:
      return apply_backfill_schedule(context, command.backfill_schedule());
    case pb::Command::kPlanSchedules:
      apply_plan_schedules(context, command.plan_schedules());
      break;
    case pb::Command::kMigrateRun:
      return apply_migrate_run(context, command.migrate_run());
    case pb::Command::kDrawAllowance:
      return apply_draw_allowance(context, command.draw_allowance());
    case pb::Command::kMeterUsage:
      apply_meter_usage(context, command.meter_usage());
      break;
    case pb::Command::kMeterSubscription:
      return apply_meter_subscription(context, command.meter_subscription());
    case pb::Command::kSetSpendingLimit:
      return apply_set_spending_limit(context, command.set_spending_limit());
    case pb::Command::kReportOutage:
      return apply_report_outage(context, command.report_outage());
    case pb::Command::kImportRun:
      return apply_import_run(context, command.import_run());
    case pb::Command::kPlaceBid:
      return apply_place_bid(context, command.place_bid());
    case pb::Command::kSelectAgents:
      apply_select_agents(context, command.select_agents());
      break;
    case pb::Command::kNoteSleep:
      apply_note_sleep(context, command.note_sleep());
      break;
    case pb::Command::BODY_NOT_SET:
      return Error(Code::RequestInvalid, "a command without a body");
  }
  return {};
}

}  // namespace

Result<Run*> commanded_run(Context& context, std::uint64_t id) {
  Run* run = context.state.write_run(RunId{id});
  if (run == nullptr) return Error(Code::RunNotFound, "no live run " + to_text(RunId{id}));
  context.effects.reply.run = run->id;
  return run;
}

Result<std::uint32_t> commanded_task(const Run& run, const std::string& key) {
  const std::uint32_t index = run.find(key);
  if (index == UINT32_MAX) return Error(Code::TaskNotFound, "run " + to_text(run.id) + " has no task " + key);
  return index;
}

void apply(State& state, const pb::Command& command, LogIndex index, Effects& effects,
           std::uint32_t semantics) {
  // Time inside the state never goes back, whatever the leaders' clocks do.
  state.now_ms = std::max(state.now_ms, command.now_ms());
  state.applied = index;
  Context context{state, effects, state.now_ms, command.jitter_seed(), index, {}, {}, {}, {}, {}};
  context.semantics = semantics;
  context.ahead_ms = command.ahead_ms();
  if (const Status status = carry_out(context, command); !status.ok()) effects.reply.error = status.error();
  do {
    settle_families(context);
  } while (go_on_schedules(context));
  advance_merge_queues(context);
}

}  // namespace ez::core
