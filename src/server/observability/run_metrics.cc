#include "observability/run_metrics.h"

#include <algorithm>
#include "core/merge_line.h"
#include "core/selection.h"

namespace ez::observability {
namespace {

constexpr std::size_t kMaxNamedWorkflows = 200;
constexpr std::size_t kBusinessSeries = 1'024;
constexpr std::size_t kSurveyedTasks = 20'000;
constexpr auto kFirstFinalRunState = static_cast<std::size_t>(core::RunState::kSucceeded);
constexpr auto kFirstFinalTaskState = static_cast<std::size_t>(core::TaskState::kSucceeded);

double seconds_of(std::int64_t ms) { return static_cast<double>(ms) / 1000; }
std::uint64_t not_negative(std::int64_t number) {
  return static_cast<std::uint64_t>(std::max<std::int64_t>(0, number));
}

}  // namespace

RunMetrics::RunMetrics(telemetry::Registry& registry)
    : registry_(registry),
      cost_(registry.counters("ez_cost_usd_total", "What models and agents cost.",
                              {"namespace", "agent_type", "model"}, {kBusinessSeries, 1'000'000})),
      tokens_(registry.counters("ez_tokens_total", "Tokens that went through the gateway.",
                                {"namespace", "agent_type", "model", "type"}, {kBusinessSeries, 1})),
      assignment_(
          registry.histogram("ez_task_assignment_seconds", "From when a task is ready until an agent has it.",
                             {0.002, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 1, 5, 30, 180, 900, 3'600})),
      oldest_ready_(registry.gauge("ez_task_oldest_ready_seconds",
                                   "The longest that a task has been waiting for an agent.")),
      stuck_(
          registry.gauge("ez_runs_stuck", "Runs with work for agents in which no task has moved for long.")),
      near_budget_(registry.gauge("ez_runs_near_budget",
                                  "Live runs that have spent 80 % of their budget, or wait for more.")),
      asking_(registry.gauge("ez_tasks_waiting_for_person", "Approvals, conflicts and paused tasks.")),
      queued_(registry.gauge("ez_merge_queue_depth", "Changes in all merge queues.")),
      oldest_queued_(registry.gauge(
          "ez_merge_queue_oldest_seconds",
          "The longest that a change has been in a merge queue, unless a pause has set it aside.")) {}

RunMetrics::OfWorkflow RunMetrics::make_series(std::string_view name_space, std::string_view workflow) {
  const auto counter = [&](std::string_view name, std::string_view help, std::uint64_t divisor = 1) {
    return &registry_.counters(name, help, {"namespace", "workflow"}, {kBusinessSeries, divisor})
                .with({name_space, workflow});
  };
  const auto by_state = [&](std::string_view name, std::string_view help, std::string_view state) {
    return &registry_.counters(name, help, {"namespace", "workflow", "state"}, {kBusinessSeries, 1})
                .with({name_space, workflow, state});
  };
  const auto histogram = [&](std::string_view name, std::string_view help) {
    const std::vector<double> bounds{0.1, 1, 5, 15, 60, 180, 600, 1'800, 3'600, 10'800, 86'400};
    return &registry_.histograms(name, help, {"namespace", "workflow"}, bounds).with({name_space, workflow});
  };
  OfWorkflow out{};
  for (std::size_t i = 0; i < out.runs.size(); ++i)
    out.runs[i] = by_state("ez_runs_total", "Runs that ended, by workflow and state.",
                           core::to_text(static_cast<core::RunState>(kFirstFinalRunState + i)));
  for (std::size_t i = 0; i < out.tasks.size(); ++i)
    out.tasks[i] = by_state("ez_tasks_total", "Tasks of runs that ended, by workflow and state.",
                            core::to_text(static_cast<core::TaskState>(kFirstFinalTaskState + i)));
  out.merges = counter("ez_merges_total", "Merged changes of runs that ended.");
  out.failed_attempts = counter("ez_attempts_failed_total", "Attempts that failed.");
  out.failed_checks = counter("ez_checks_failed_total", "Attempts that failed by their check.");
  out.kept = counter("ez_work_kept_seconds_total", "Time of attempts that succeeded.", 1'000);
  out.discarded =
      counter("ez_work_discarded_seconds_total", "Time of attempts that failed or were cancelled.", 1'000);
  out.waited = counter("ez_person_wait_seconds_total", "Time that tasks waited for a person.", 1'000);
  out.duration = histogram("ez_run_duration_seconds", "From the start of a run to its end; with exemplars.");
  out.time_to_merge =
      histogram("ez_time_to_merge_seconds", "From when a task could run to its merge; with exemplars.");
  out.queue_wait =
      histogram("ez_merge_queue_wait_seconds",
                "From when a change was queued to its landing, of runs that ended; with exemplars.");
  cost_.with({name_space, "", ""});
  return out;
}

const RunMetrics::OfWorkflow& RunMetrics::of(const core::WorkflowVersion& workflow) {
  std::pair key(workflow.namespace_name, workflow.definition->name);
  std::lock_guard lock(mutex_);
  if (workflows_.size() >= kMaxNamedWorkflows && !workflows_.contains(key)) key = {"other", "other"};
  const auto found = workflows_.find(key);
  if (found != workflows_.end()) return found->second;
  return workflows_[key] = make_series(key.first, key.second);
}

void RunMetrics::run_ended(const core::Run& run, const RunFigures& figures, HumanWaits waits,
                           const TraceContext* exemplar) {
  const OfWorkflow& series = of(*run.workflow);
  const auto observe = [&](telemetry::Histogram& histogram, std::int64_t ms) {
    histogram.observe(seconds_of(ms));
    if (exemplar != nullptr) histogram.set_exemplar({seconds_of(ms), run.finished_ms, *exemplar});
  };
  series.runs[static_cast<std::size_t>(run.state) - kFirstFinalRunState]->increment();
  for (std::size_t i = 0; i < series.tasks.size(); ++i)
    series.tasks[i]->increment(run.counts[kFirstFinalTaskState + i]);
  series.merges->increment(figures.merge_ms.size());
  series.kept->increment(not_negative(figures.kept_ms));
  series.discarded->increment(not_negative(figures.discarded_ms));
  series.waited->increment(not_negative(waits.ms));
  observe(*series.duration, run.finished_ms - run.created_ms);
  for (const std::int64_t ms : figures.merge_ms) observe(*series.time_to_merge, ms);
  for (std::uint32_t i = 0; !figures.merge_ms.empty() && i < run.tasks.size(); ++i) {
    const core::Task& task = run.tasks[i];
    // One that a repair ended later has lost the time of its landing.
    if (task.state == core::TaskState::kSucceeded && !task.seeded && !task.get().head.empty() &&
        task.get().head_index == 0)
      observe(*series.queue_wait, std::max<std::int64_t>(0, task.finished_ms - task.ready_ms));
  }
  if (!run.costs) return;
  for (const auto& [key, sum] : *run.costs) {
    // Calls at the gateway were counted as they ended, and a run that this one started counts itself.
    if (key.source == core::CostSource::kGateway || key.source == core::CostSource::kChild) continue;
    const std::string type =
        key.task < run.tasks.size() ? core::agent_need(run, run.tasks[key.task]).type : "";
    cost_.with({run.workflow->namespace_name, type, key.model}).increment(not_negative(sum.microusd));
  }
}

void RunMetrics::attempt_failed(const core::WorkflowVersion& workflow, std::string_view code) {
  const OfWorkflow& series = of(workflow);
  series.failed_attempts->increment();
  if (code == info(Code::VerifyFailed).name) series.failed_checks->increment();
}

void RunMetrics::task_assigned(std::int64_t waited_ms) { assignment_.observe(seconds_of(waited_ms)); }

void RunMetrics::model_called(const ModelCall& call) {
  const auto count = [&](std::string_view type, std::uint64_t tokens) {
    if (tokens > 0) tokens_.with({call.name_space, call.agent_type, call.model, type}).increment(tokens);
  };
  count("input", call.input_tokens);
  count("cache_read", call.cache_read_tokens);
  count("cache_write", call.cache_write_tokens);
  count("output", call.output_tokens);
  if (call.microusd > 0)
    cost_.with({call.name_space, call.agent_type, call.model}).increment(not_negative(call.microusd));
}

void RunMetrics::survey_merge_queues(const core::State& state, std::int64_t now_ms) {
  std::size_t depth = 0;
  std::int64_t oldest_ms = now_ms;
  std::map<std::uint64_t, std::int64_t> fronts;
  for (const auto& [key, runs] : state.merge_queues) {
    for (const RunId id : runs) {
      if (const core::Run* run = state.find_run(id)) depth += run->merge_queue.size();
    }
    for (const core::QueuedChange change : core::merge_line(state, key).active) {
      const core::Task& task = core::task_of(state, change);
      const core::pb::QueuePlace& place = core::place_of(task);
      oldest_ms = std::min(oldest_ms, place.queued_ms());
      if (task.state != core::TaskState::kMergeReady || place.trial()) continue;
      fronts[place.ticket()] = fronts_.try_emplace(place.ticket(), now_ms).first->second;
    }
  }
  fronts_ = std::move(fronts);
  queued_.set(static_cast<double>(depth));
  oldest_queued_.set(seconds_of(now_ms - oldest_ms));
}

void RunMetrics::survey(const core::State& state, std::int64_t now_ms, std::int64_t stuck_ms) {
  // Half of the names stay free for workflows that really run.
  if (state.workflows.size() <= kMaxNamedWorkflows / 2) {
    std::lock_guard lock(mutex_);
    for (const auto& [name, versions] : state.workflows) {
      if (!workflows_.contains(name)) workflows_[name] = make_series(name.first, name.second);
    }
  }
  std::size_t seen = 0;
  int stuck = 0, near_budget = 0, asking = 0;
  survey_merge_queues(state, now_ms);
  std::int64_t ready_since_ms = now_ms;
  for (const auto& [ticket, since_ms] : fronts_) ready_since_ms = std::min(ready_since_ms, since_ms);
  state.each_run([&](const Cow<core::Run>& run) {
    if (run->definition().job.is_preview()) return true;  // it stands still for hours
    const bool running = run->state == core::RunState::kRunning;
    bool has_work = false;
    std::int64_t moved_ms = run->created_ms;
    for (std::uint32_t i = 0; i < run->tasks.size(); ++i) {
      const core::Task& task = run->tasks[i];
      // A queued change waits for those ahead of it, unless it is at the front or a worker has it.
      if (task.get().queued) {
        const core::Lease* lease = core::covering_lease(state, task);
        const auto front = fronts_.find(core::place_of(task).ticket());
        if (lease == nullptr && front == fronts_.end()) continue;
        has_work = true;
        moved_ms = std::max(moved_ms, lease != nullptr ? lease->granted_ms : front->second);
        continue;
      }
      const bool ready = task.state == core::TaskState::kReady || task.state == core::TaskState::kMergeReady;
      if (ready && running) ready_since_ms = std::min(ready_since_ms, task.ready_ms);
      if (core::waits_for_person(task.state)) ++asking;
      has_work = has_work || ready || core::holds_agent(task.state) || task.waits_for_merger();
      moved_ms = std::max({moved_ms, task.ready_ms, task.started_ms, task.finished_ms});
    }
    if (running && has_work && now_ms - moved_ms > stuck_ms) ++stuck;
    if (run->budget_paused ||
        (run->budget_microusd > 0 && run->cost_microusd * 5 >= run->budget_microusd * 4))
      ++near_budget;
    seen += run->tasks.size();
    return seen < kSurveyedTasks;
  });
  oldest_ready_.set(seconds_of(now_ms - ready_since_ms));
  stuck_.set(stuck);
  near_budget_.set(near_budget);
  asking_.set(asking);
}

}  // namespace ez::observability
