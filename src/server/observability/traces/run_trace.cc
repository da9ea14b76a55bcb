#include "observability/traces/run_trace.h"

#include <algorithm>
#include "core/selection.pb.h"
#include "core/trace_ids.h"
#include "core/view_queue.h"

namespace ez::observability {
namespace {

using core::TaskState;

// A state of a task, until the next one.
struct TaskPhase {
  TaskState state;
  std::uint32_t attempt;
  std::int64_t at_ms;
};

std::vector<TaskPhase> recorded_phases(const core::Task& task) {
  std::vector<TaskPhase> out;
  if (task.scheduled_ms > 0) out.push_back({TaskState::kWaiting, 0, task.scheduled_ms});
  for (const core::AttemptRecord& record : task.get().attempts) {
    if (record.started_ms == 0) continue;
    out.push_back({TaskState::kRunning, record.number, record.started_ms});
    out.push_back({TaskState::kWaiting, record.number, record.finished_ms});
  }
  if (task.agent.valid() && task.started_ms > 0 && (out.empty() || task.attempt > out.back().attempt)) {
    if (task.ready_ms <= task.started_ms) out.push_back({TaskState::kReady, task.attempt, task.ready_ms});
    out.push_back({TaskState::kRunning, task.attempt, task.started_ms});
    if (task.ready_ms > task.started_ms) out.push_back({TaskState::kMerging, task.attempt, task.ready_ms});
  }
  if (core::is_terminal(task.state)) out.push_back({task.state, task.attempt, task.finished_ms});
  return out;
}

// An offer of the merge queue that no worker took is part of the wait in that queue.
void join_queue_phases(std::vector<TaskPhase>& phases) {
  for (std::size_t i = 0; i < phases.size(); ++i) {
    const bool taken = i + 1 < phases.size() && phases[i + 1].state == TaskState::kMerging;
    if (phases[i].state == TaskState::kMergeReady && !taken) phases[i].state = TaskState::kMergeQueued;
  }
  const auto repeated = std::ranges::unique(phases, [](const TaskPhase& one, const TaskPhase& next) {
    return one.state == TaskState::kMergeQueued && next.state == TaskState::kMergeQueued;
  });
  phases.erase(repeated.begin(), repeated.end());
}

// With what a task that has landed was checked.
void describe_landing(Span& span, const core::Task& task) {
  if (task.get().head.empty() || task.seeded) return;
  const Value check = core::merge_check_view(task);
  for (const std::string key : {"batch", "log", "commit", "cached", "settled"}) {
    const Value* said = check.find(key);
    if (said != nullptr && !said->is_map() && !said->is_list()) span.add("ez.merge." + key, *said);
  }
}

std::string_view step_of(TaskState state) {
  if (state == TaskState::kReady || state == TaskState::kMergeReady) return "assignment";
  if (state == TaskState::kRunning) return "attempt";
  if (state == TaskState::kMerging) return "merge";
  const bool own =
      state != TaskState::kWaiting && state != TaskState::kExpanded && state != TaskState::kChild;
  return own && !core::is_terminal(state) ? "waiting" : "";
}

class TraceBuilder {
 public:
  TraceBuilder(const core::Run& run, const Timeline& timeline, const AgentNames& agents, std::int64_t now_ms)
      : run_(run),
        timeline_(timeline),
        agents_(agents),
        context_(core::run_context(run)),
        end_ms_(std::max(run.created_ms, core::is_terminal(run.state) ? run.finished_ms : now_ms)),
        whole_(timeline.is_whole(run)) {
    for (const Reported& report : timeline_.reports) reports_[report.task].push_back(&report);
  }

  Trace build(const TaskEnds& sent) {
    spans_.reserve(std::min<std::size_t>(1 + 3 * run_.tasks.size(), kMaxTraceSpans));
    add_run();
    auto phases = seen_phases();
    std::uint32_t index = 0;
    for (; index < phases.size() && spans_.size() < kMaxTraceSpans; ++index) {
      const std::size_t first = spans_.size();
      add_task(run_.tasks[index], phases[index]);
      if (sent.empty() || !sent.contains(end_of(run_.tasks[index]))) continue;
      for (std::size_t i = first; i < spans_.size(); ++i) spans_[i].sent = true;
    }
    if (index == phases.size()) {
      spans_.insert(spans_.end(), timeline_.others.begin(), timeline_.others.end());
    } else {
      spans_[0].add("ez.tasks_left_out", std::int64_t{run_.tasks.size() - index});
    }
    return {context_.trace, std::move(spans_)};
  }

  Trace build_ended(const TaskEnds& sent, TaskEnds& added) {
    auto phases = seen_phases();
    for (std::uint32_t index = 0; index < phases.size() && spans_.size() < kMaxTraceSpans; ++index) {
      const core::Task& task = run_.tasks[index];
      if (!core::is_terminal(task.state) || sent.contains(end_of(task))) continue;
      if (!phases[index].empty() && phases[index].back().state != task.state) continue;  // it has begun anew
      added.insert(end_of(task));
      add_task(task, phases[index]);
    }
    return {context_.trace, std::move(spans_)};
  }

 private:
  std::vector<std::vector<TaskPhase>> seen_phases() const {
    std::vector<std::vector<TaskPhase>> phases(run_.tasks.size());
    for (const core::RunEvent& event : timeline_.events) {
      if (event.task < phases.size() && !timeline_.lost_events)
        phases[event.task].push_back({static_cast<TaskState>(event.state), event.attempt, event.at_ms});
    }
    return phases;
  }

  std::uint64_t end_of(const core::Task& task) const {
    return derive_id(context_.span, run_.key_of(task), static_cast<std::uint64_t>(task.finished_ms));
  }

  Span& add(std::string_view step, std::uint64_t id, std::uint64_t parent, std::int64_t from_ms,
            std::int64_t to_ms) {
    Span& span = spans_.emplace_back();
    span.id = id;
    span.parent = parent;
    span.name = step;
    span.start_us = std::clamp(from_ms, run_.created_ms, end_ms_) * 1000;
    span.end_us = std::clamp(to_ms * 1000, span.start_us, end_ms_ * 1000);
    span.attributes.reserve(4);
    span.add(kStepKey, step);
    return span;
  }

  void add_run() {
    const auto caller = parse_traceparent(run_.traceparent);
    Span& span = add("run", context_.span, caller ? caller->span : 0, run_.created_ms, end_ms_);
    span.name = "invoke_workflow " + run_.definition().name;
    if (run_.state == core::RunState::kFailed) span.error = run_.error.code;
    span.add("gen_ai.operation.name", "invoke_workflow");
    span.add("gen_ai.workflow.name", run_.definition().name);
    span.add("ez.run", to_text(run_.id));
    span.add("ez.namespace", run_.workflow->namespace_name);
    span.add("ez.state", core::to_text(run_.state));
    span.add("ez.started_by", run_.principal);
    span.add("ez.cost_microusd", run_.cost_microusd);
    if (!whole_) span.add("ez.detail", "outline");
  }

  void add_task(const core::Task& task, std::vector<TaskPhase>& phases) {
    if (!whole_) {
      std::vector<TaskPhase> earlier = recorded_phases(task);
      if (!phases.empty())
        std::erase_if(earlier, [&](const TaskPhase& phase) { return phase.at_ms >= phases[0].at_ms; });
      phases.insert(phases.begin(), earlier.begin(), earlier.end());
    }
    if (phases.empty()) return;
    join_queue_phases(phases);
    const std::string key = run_.key_of(task);
    const TraceContext context = core::task_context(context_, key);
    const TraceContext parent = task.instance == core::kNoInstance
                                    ? context_
                                    : core::task_context(context_, run_.key_of(run_.tasks[task.definition]));
    Span& span = add("task", context.span, parent.span, phases[0].at_ms,
                     core::is_terminal(task.state) ? phases.back().at_ms : end_ms_);
    span.name = "task " + run_.definition_of(task).id;
    if (task.state == TaskState::kFailed) span.error = task.get().error.code;
    span.add("ez.task", key);
    span.add("ez.state", core::to_text(task.state));
    describe_landing(span, task);
    add_phases(task, context, phases, key);
  }

  // From the last one back: a lease that was given back, or a merge that is tried again, has the number of
  // the one after it, and only that one has the id that agents were told.
  void add_phases(const core::Task& task, TraceContext context, const std::vector<TaskPhase>& phases,
                  const std::string& key) {
    std::uint64_t later_lease = 0;
    std::uint32_t chosen_for = 0;
    for (std::size_t i = phases.size(); i-- > 0;) {
      const TaskPhase& phase = phases[i];
      const TaskPhase next = i + 1 < phases.size() ? phases[i + 1] : TaskPhase{phase.state, 0, end_ms_};
      const std::string_view step = step_of(phase.state);
      if (step.empty() || (step == "waiting" && next.at_ms == phase.at_ms)) continue;
      Span& span = add(step, derive_id(context.span, "phase", i), context.span, phase.at_ms, next.at_ms);
      if (step == "waiting") span.name.append(" ").append(core::to_text(phase.state));
      if (!core::holds_agent(phase.state)) {
        if (next.state == TaskState::kRunning && std::exchange(chosen_for, next.attempt) != next.attempt)
          add_selection(task, next.attempt, span.id, phase.at_ms, next.at_ms);
        continue;
      }
      const std::uint64_t told = core::lease_context(context, phase.attempt, step == "merge").span;
      const bool is_last = later_lease == 0 && phase.attempt == task.attempt;
      if (std::exchange(later_lease, told) != told) span.id = told;
      if (next.state == TaskState::kConflict) span.error = info(Code::MergeConflict).name;
      describe_lease(span, task, phase, next.at_ms, is_last);
      if (const auto reports = take_reports(key, phase); !reports.empty())
        hang_below(Span(span), reports, spans_);
    }
  }

  // The log has no time for the choice itself, so the span lasts until the chosen agent has the task.
  void add_selection(const core::Task& task, std::uint32_t attempt, std::uint64_t parent,
                     std::int64_t from_ms, std::int64_t to_ms) {
    if (!task.get().selection) return;
    const auto& choices = task.get().selection->choices();
    const auto choice = std::find_if(choices.rbegin(), choices.rend(), [&](const core::pb::Choice& each) {
      return each.attempt() == attempt && !each.agents().empty();
    });
    if (choice == choices.rend()) return;
    Span& span = add("assignment", derive_id(parent, "selection"), parent, from_ms, to_ms);
    span.name = choice->has_contract() ? "auction" : "selection";
    span.add("ez.selection.agent", choice->agents(0).agent());
    span.add("ez.selection.considered", choice->agents_size());
    span.add("ez.selection.solves", choice->agents(0).solves());
  }

  void describe_lease(Span& span, const core::Task& task, const TaskPhase& phase, std::int64_t until_ms,
                      bool is_last) const {
    span.add("ez.attempt", std::int64_t{phase.attempt});
    // The record knows who held the last lease, and those that failed.
    AgentId agent = is_last ? task.agent : AgentId{};
    for (const core::AttemptRecord& record : task.get().attempts) {
      if (record.number != phase.attempt || record.finished_ms != until_ms) continue;
      span.error = record.error.code;
      agent = record.agent;
    }
    if (const auto name = agents_.find(agent); name != agents_.end()) span.add("ez.agent", name->second);
  }

  std::vector<const Reported*> take_reports(const std::string& key, const TaskPhase& phase) {
    std::vector<const Reported*> taken;
    const auto found = reports_.find(key);
    if (found == reports_.end()) return taken;
    std::erase_if(found->second, [&](const Reported* report) {
      const bool own = report->attempt == 0 ? report->at_ms >= phase.at_ms
                                            : report->attempt == phase.attempt &&
                                                  report->merge == (phase.state == TaskState::kMerging) &&
                                                  (!report->merge || report->at_ms > phase.at_ms);
      if (own) taken.push_back(report);
      return own;
    });
    return taken;
  }

  const core::Run& run_;
  const Timeline& timeline_;
  const AgentNames& agents_;
  const TraceContext context_;
  const std::int64_t end_ms_;
  const bool whole_;
  std::map<std::string_view, std::vector<const Reported*>> reports_;  // by task
  std::vector<Span> spans_;
};

}  // namespace

Trace run_trace(const core::Run& run, const Timeline& timeline, const AgentNames& agents, std::int64_t now_ms,
                const TaskEnds& sent) {
  return TraceBuilder(run, timeline, agents, now_ms).build(sent);
}

Trace ended_tasks(const core::Run& run, const Timeline& timeline, const AgentNames& agents,
                  std::int64_t now_ms, const TaskEnds& sent, TaskEnds& added) {
  return TraceBuilder(run, timeline, agents, now_ms).build_ended(sent, added);
}

HumanWaits human_waits(const Timeline& timeline) {
  HumanWaits waits;
  std::map<std::uint32_t, std::int64_t> asked_ms;
  for (const core::RunEvent& event : timeline.events) {
    if (event.task == core::kNoInstance) continue;
    if (const auto asked = asked_ms.extract(event.task)) {
      ++waits.count;
      waits.ms += event.at_ms - asked.mapped();
    }
    if (core::waits_for_person(static_cast<TaskState>(event.state))) asked_ms[event.task] = event.at_ms;
  }
  return waits;
}

}  // namespace ez::observability
