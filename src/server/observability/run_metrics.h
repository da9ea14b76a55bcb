// Metrics of the work itself: runs, tasks, merges, checks, cost. Thread-safe.
#pragma once

#include <array>
#include <map>
#include <mutex>
#include "core/state.h"
#include "observability/run_figures.h"
#include "observability/traces/run_trace.h"
#include "telemetry/metrics.h"

namespace ez::observability {

class RunMetrics {
 public:
  explicit RunMetrics(telemetry::Registry& registry);

  // `exemplar`: its trace can be looked up.
  void run_ended(const core::Run& run, const RunFigures& figures, HumanWaits waits,
                 const TraceContext* exemplar);
  void attempt_failed(const core::WorkflowVersion& workflow, std::string_view code);
  void task_assigned(std::int64_t waited_ms);
  void model_called(const ModelCall& call);
  // On the engine's loop: looks at the oldest live runs.
  void survey(const core::State& state, std::int64_t now_ms, std::int64_t stuck_ms);

 private:
  // All exist, as zero, before anything is counted: Prometheus does not see a counter's first value as a
  // rise.
  struct OfWorkflow {
    std::array<telemetry::Counter*, 3> runs;   // by final state
    std::array<telemetry::Counter*, 4> tasks;  // likewise
    telemetry::Counter *merges, *failed_attempts, *failed_checks, *kept, *discarded, *waited;
    telemetry::Histogram *duration, *time_to_merge, *queue_wait;
  };
  [[nodiscard]] const OfWorkflow& of(const core::WorkflowVersion& workflow);
  [[nodiscard]] OfWorkflow make_series(std::string_view name_space, std::string_view workflow);
  void survey_merge_queues(const core::State& state, std::int64_t now_ms);

  telemetry::Registry& registry_;
  telemetry::Family<telemetry::Counter>& cost_;
  telemetry::Family<telemetry::Counter>& tokens_;
  telemetry::Histogram& assignment_;
  telemetry::Gauge &oldest_ready_, &stuck_, &near_budget_, &asking_, &queued_, &oldest_queued_;
  // The loop only. By ticket: since when the fronts of merge queues have been seen to wait for a worker.
  std::map<std::uint64_t, std::int64_t> fronts_;
  std::mutex mutex_;
  std::map<std::pair<std::string, std::string>, OfWorkflow> workflows_;
};

}  // namespace ez::observability
