// A run that goes on with a stopped goal takes over its tasks: the results of those that have ended, and the
// sessions, conversations and unmerged commits of the others (ADR 257).
//
// A cancel or a deadline ends a run before its workers have reported. Their sessions wait for the next run in
// State::late_sessions, which keeps those of the newest runs.
#pragma once

#include "core/progress.h"

namespace ez::core {

namespace pb {
class ReportResult;
class StartRun;
}  // namespace pb

inline constexpr std::string_view kKeptSession = "ez-session.jsonl";  // docs/formats/session.md

// For the proposer: a seed for each step of `reopened`, which is the goal of `run`.
void add_task_records(pb::StartRun& command, const Run& run, const orchestration::goals::Goal& reopened);

[[nodiscard]] bool takes_over(const Run& run);
// For a run that takes over and has no tasks yet. Errors: SNAPSHOT_DAMAGED.
[[nodiscard]] Status take_over_tasks(Context& context, const pb::StartRun& command, Run& run);
// WRONG_STATE while another run goes on with that one: both would pay for the same work.
[[nodiscard]] Status refuse_second_successor(const State& state, RunId earlier);
// For enqueue(). True: no attempt starts now, because the task's finished work has entered the merge queue,
// or because the worker of the earlier run is still to hand in its session.
[[nodiscard]] bool take_up_earlier_work(Context& context, Run& run, std::uint32_t index);

// When a run ends.
void expect_late_sessions(Context& context, const Run& run);
// For the result of a cancelled lease.
void keep_late_session(State& state, const Lease& lease, const pb::ReportResult& result);
// The hash that keep_late_session() has kept of that result; empty: none.
[[nodiscard]] std::string late_session_of(const State& state, RunId run, Fence fence);

}  // namespace ez::core
