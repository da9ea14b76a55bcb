// Tracer: keeps the timelines of live runs, within a bound. When a run ends it counts it, keeps its trace in
// the Store, and decides whether exporters get it. Where that is certain earlier, they get the tasks
// that have ended meanwhile. One thread at a time.
#pragma once

#include <unordered_map>
#include "base/clock.h"
#include "observability/export/exporters.h"
#include "observability/run_metrics.h"
#include "observability/store.h"
#include "storage/attempt_logs.h"

namespace ez::observability {

// A span below a run's own that may begin before the run, or after its end.
struct OuterSpan {
  RunId run;
  Span span;
};

// What has happened since the Tracer was last told.
struct Changes {
  std::vector<core::RunEvent> events;
  std::vector<Cow<core::Run>> finished;
  std::vector<Cow<core::Run>> live;  // that were due; events may be newer
  std::vector<Reported> reports;
  std::vector<OuterSpan> outer;
  AgentNames agents;  // new ones
  bool lost = false;  // there was more than fits
};

// Whether a trace is in the sample, by its id alone.
[[nodiscard]] bool is_sampled(TraceId id, double ratio);

class Tracer {
 public:
  struct Ports {
    Store& store;
    Exporters& exporters;
    RunMetrics& metrics;
    storage::AttemptLogs& logs;
    telemetry::Counter& dropped;
    Clock& clock;
  };
  Tracer(const TraceConfig& config, const Ports& ports);

  // Runs that end in a `replay` of the log have been dealt with before.
  void take(Changes& changes, bool replay);
  // Live runs that take() should be shown, of those that changed until then.
  [[nodiscard]] std::vector<RunId> due(std::int64_t until_ms) const;
  [[nodiscard]] Trace trace(const core::Run& run) const;

 private:
  struct Batch {
    std::vector<Trace> to_export;
    std::map<RunId, HumanWaits> waits;
    std::map<RunId, TaskEnds> sent;
    std::vector<RunId> forgotten;
  };
  // Where the trace of a run that has just ended went.
  struct Ended {
    RunId run, parent;
    TraceContext context;
    bool stored = false, exported = false;
  };
  void add_outer(const OuterSpan& outer, Batch& batch);
  [[nodiscard]] bool make_room(Timeline& timeline, std::size_t bytes);
  void add_events(std::span<const core::RunEvent> events);
  [[nodiscard]] bool is_kept(const core::Run& run, TraceContext context, const Timeline& timeline,
                             const RunFigures& figures, std::int64_t now_ms) const;
  void send_ended_tasks(const core::Run& run, Batch& batch);
  [[nodiscard]] const TaskEnds& sent_of(RunId run) const;
  void forget_sent(RunId run, Batch& batch);
  void finish(const core::Run& run, const Timeline& timeline, Batch& batch);
  [[nodiscard]] bool may_store();
  void export_output(const core::Run& run, TraceContext context);

  const TraceConfig config_;
  const Ports ports_;
  std::unordered_map<std::uint64_t, Timeline> timelines_;  // by run
  std::size_t bytes_ = 0;
  std::map<RunId, TaskEnds> sent_;  // of live runs; as in the Store
  std::size_t sent_count_ = 0;
  std::vector<Ended> ended_;  // by the rest of their numbers
  AgentNames agents_;
  std::int64_t stored_until_us_ = INT64_MIN;
};

}  // namespace ez::observability
