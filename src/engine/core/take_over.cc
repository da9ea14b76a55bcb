#include "core/take_over.h"

#include <algorithm>

#include "core/conversation.h"
#include "core/goal_run.h"
#include "core/merges.h"
#include "core/run_codec.h"

namespace ez::core {
namespace {

constexpr std::size_t kMaxLateSessions = 10'000;
constexpr std::int64_t kLateSessionWaitMs = 60'000;  // from the start of the new run
constexpr std::int64_t kLateSessionLookMs = 250;

// Agents, times and attempts stay with the earlier run.
Task lasting_part(const Task& task, const goals::Step& step) {
  Task kept;
  kept.definition = task.definition;
  kept.detail = task.detail;
  TaskDetail& detail = kept.edit();
  detail.attempts.clear();
  detail.knowledge.clear();
  detail.queued = nullptr;
  detail.selection = nullptr;
  detail.landing_head.clear();
  detail.handed_back = false;
  if (step.outcome == goals::Outcome::kOpen) {
    kept.attempt = task.attempt;  // sessions and messages are ordered by it
    return kept;
  }
  kept.done_index = task.done_index;  // and merges by this
  if (step.role == goals::Role::kPlan || step.role == goals::Role::kVerify) {
    detail.output.clear();  // the goal has read it
    detail.output_blob.clear();
    // Jobs continue their planner's conversation.
    std::erase_if(detail.artifacts, [&](const Artifact& one) {
      return one.name != kKeptSession || step.outcome != goals::Outcome::kDone;
    });
  }
  return kept;
}

void end_as_before(const Context& context, Task& task, goals::Outcome outcome) {
  task.state = outcome == goals::Outcome::kDone     ? TaskState::kSucceeded
               : outcome == goals::Outcome::kFailed ? TaskState::kFailed
                                                    : TaskState::kCancelled;
  task.seeded = true;
  task.attempt = 0;
  task.finished_ms = context.now_ms;
  if (task.done_index == 0) task.done_index = context.index.value;
}

// The question does not count, so that it can be asked again.
void give_question_back(Context& context, Task& task) {
  const auto conversation = std::make_shared<pb::Conversation>(conversation_of(task));
  conversation->clear_question();
  conversation->set_questions(std::max(conversation->questions(), 1U) - 1);
  task.edit().conversation = conversation;
  add_said(context, task, pb::Said::TELL, "ez", "The run stopped before anybody answered. Ask again.");
}

LateSessions::iterator find_late_session(State& state, const Run& run, std::uint32_t index) {
  const auto& earlier = run.goal->earlier_runs;
  for (auto one = earlier.rbegin(); one != earlier.rend(); ++one) {
    const auto found = state.late_sessions.find({parse_run_id(one->id).value_or(RunId()), index});
    if (found != state.late_sessions.end()) return found;
  }
  return state.late_sessions.end();
}

}  // namespace

void add_task_records(pb::StartRun& command, const Run& run, const goals::Goal& reopened) {
  for (std::uint32_t i = 0; i < std::min<std::size_t>(reopened.steps.size(), run.tasks.size()); ++i) {
    pb::Task record;
    encode_task(lasting_part(run.tasks[i], reopened.steps[i]), record);
    pb::SeedTask& seed = *command.add_seeds();
    seed.set_task(reopened.steps[i].id);
    seed.set_record(record.SerializeAsString());
    // The new run holds on to the blobs that its seeds name.
    seed.set_output_blob(record.output_blob());
    *seed.mutable_artifacts() = record.artifacts();
  }
}

bool takes_over(const Run& run) { return run.goal && !run.goal->earlier_runs.empty(); }

Status take_over_tasks(Context& context, const pb::StartRun& command, Run& run) {
  for (const goals::Step& step : run.goal->steps) {
    const std::uint32_t index = run.tasks.size();
    pb::Task record;
    const auto place = static_cast<int>(index);
    if (place < command.seeds_size() && !record.ParseFromString(command.seeds(place).record()))
      return Error(Code::SnapshotDamaged, "the record of task " + step.id + " is damaged");
    record.set_definition(index);
    EZ_ASSIGN(Task task, decode_task(record, run.definition()));
    if (step.outcome != goals::Outcome::kOpen) {
      end_as_before(context, task, step.outcome);
    } else if (conversation_of(task).has_question() && task.get().error.code == "AGENT_ASKED") {
      give_question_back(context, task);
    }
    ++run.counts[static_cast<int>(task.state)];
    run.tasks.add(std::move(task));
  }
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    if (run.tasks[i].state == TaskState::kWaiting) recount_missing(run, i);
  }
  return {};
}

Status refuse_second_successor(const State& state, RunId earlier) {
  const Run* found = nullptr;
  const std::string id = to_text(earlier);
  state.each_run([&](const Cow<Run>& run) {
    if (run->goal && std::ranges::count(run->goal->earlier_runs, id, &goals::EarlierRun::id) != 0)
      found = &*run;
    return found == nullptr;
  });
  if (found == nullptr) return {};
  const std::string successor = to_text(found->id);
  return Error(Code::WrongState, successor + " already goes on with " + id,
               "`ez follow " + successor + "` follows it.");
}

bool take_up_earlier_work(Context& context, Run& run, std::uint32_t index) {
  if (!takes_over(run) || step_of(run, index) == nullptr || run.tasks[index].scheduled_ms != 0) return false;
  State& state = context.state;
  Task& task = run.tasks.write(index);
  if (task.state == TaskState::kWaiting && !task.get().commit.empty() && task.get().error.code.empty()) {
    task.scheduled_ms = task.ready_ms = task.started_ms = context.now_ms;
    queue_merge(context, run, index);
    return true;
  }
  state.set_timer(run.id, index, task.due_ms, 0);
  const auto late = find_late_session(state, run, index);
  if (late == state.late_sessions.end()) return false;
  if (state.leases.contains(late->second.fence) && context.now_ms < run.created_ms + kLateSessionWaitMs) {
    if (task.state != TaskState::kThrottled) move(context, run, index, TaskEvent::kThrottle);
    state.set_timer(run.id, index, run.tasks.write(index).due_ms, context.now_ms + kLateSessionLookMs);
    return true;
  }
  if (!late->second.artifact.sha256.empty()) task.edit().artifacts = {late->second.artifact};
  state.late_sessions.erase(late);
  return false;
}

void expect_late_sessions(Context& context, const Run& run) {
  if (!run.goal || context.semantics < kLongGoalSemantics) return;
  LateSessions& sessions = context.state.late_sessions;
  for (const auto& [agent, fence] : context.state.cancelled_leases) {
    const Lease& lease = context.state.leases.at(fence);
    const goals::Step* step = lease.run == run.id && !lease.merge ? step_of(run, lease.task) : nullptr;
    if (step != nullptr && !step->agent.empty() && lease.attempt == run.tasks[lease.task].attempt)
      sessions[{run.id, lease.task}] = {fence, {}};
  }
  while (sessions.size() > kMaxLateSessions) sessions.erase(sessions.begin());
}

void keep_late_session(State& state, const Lease& lease, const pb::ReportResult& result) {
  const auto late = state.late_sessions.find({lease.run, lease.task});
  if (late == state.late_sessions.end() || late->second.fence != lease.fence) return;
  for (const pb::Artifact& artifact : result.artifacts()) {
    if (artifact.name() == kKeptSession)
      late->second.artifact = {artifact.name(), artifact.sha256(), artifact.size()};
  }
}

std::string late_session_of(const State& state, RunId run, Fence fence) {
  const LateSessions& sessions = state.late_sessions;
  for (auto at = sessions.lower_bound({run, 0}); at != sessions.end() && at->first.first == run; ++at) {
    if (at->second.fence == fence) return at->second.artifact.sha256;
  }
  return "";
}

}  // namespace ez::core
