// One function per command, one file per function. Each checks before it changes anything; a refusal
// becomes the error of the reply.
#pragma once

#include "core/command.pb.h"
#include "core/progress.h"

namespace ez::core {

Status apply_register_workflow(Context& context, const pb::RegisterWorkflow& command);
Status apply_meter_subscription(Context& context, const pb::MeterSubscription& command);
Status apply_set_spending_limit(Context& context, const pb::SetSpendingLimit& command);
Status apply_start_run(Context& context, const pb::StartRun& command);
Status apply_control_run(Context& context, const pb::ControlRun& command);
Status apply_control_task(Context& context, const pb::ControlTask& command);
Status apply_register_agent(Context& context, const pb::RegisterAgent& command);
Status apply_remove_agent(Context& context, const pb::RemoveAgent& command);
Status apply_assign(Context& context, const pb::Assign& command);
Status apply_land_merge(Context& context, const pb::LandMerge& command);
Status apply_change_goal(Context& context, const pb::ChangeGoal& command);
Status apply_restart_task(Context& context, const pb::RestartTask& command);
Status apply_adjust_budget(Context& context, const pb::AdjustBudget& command);
Status apply_set_namespace(Context& context, const pb::SetNamespace& command);
Status apply_set_pause(Context& context, const pb::SetPause& command);
Status apply_send_signal(Context& context, const pb::SendSignal& command);
Status apply_tell_task(Context& context, const pb::TellTask& command);
Status apply_set_schedule(Context& context, const pb::SetSchedule& command);
Status apply_control_schedule(Context& context, const pb::ControlSchedule& command);
Status apply_backfill_schedule(Context& context, const pb::BackfillSchedule& command);
Status apply_import_run(Context& context, const pb::ImportRun& command);
Status apply_migrate_run(Context& context, const pb::MigrateRun& command);
Status apply_draw_allowance(Context& context, const pb::DrawAllowance& command);
Status apply_report_outage(Context& context, const pb::ReportOutage& command);
Status apply_place_bid(Context& context, const pb::PlaceBid& command);

// These are never refused.
void apply_report_result(Context& context, const pb::ReportResult& command);
void apply_expire_leases(Context& context, const pb::ExpireLeases& command);
void apply_tick(Context& context, const pb::Tick& command);
void apply_plan_schedules(Context& context, const pb::PlanSchedules& command);
void apply_meter_usage(Context& context, const pb::MeterUsage& command);
void apply_select_agents(Context& context, const pb::SelectAgents& command);
void apply_note_sleep(Context& context, const pb::NoteSleep& command);

// The live run that a command names; the reply names it from then on. Errors: RUN_NOT_FOUND.
Result<Run*> commanded_run(Context& context, std::uint64_t id);
// The index of the task that a command names. Errors: TASK_NOT_FOUND.
Result<std::uint32_t> commanded_task(const Run& run, const std::string& key);

}  // namespace ez::core
