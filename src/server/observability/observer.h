// Observer: the telemetry of one server. The engine, the gateway and the logger only leave what happened in a
// bounded inbox; a thread of its own makes traces, metrics and alerts of it. Thread-safe.
//
// Use: make it before the engine starts, start() when all metrics are there, stop() after the engine.
#pragma once

#include <atomic>
#include <thread>
#include "engine/change_listener.h"
#include "observability/alerts/alerts.h"
#include "observability/traces/tracer.h"
#include "telemetry/log.h"

namespace ez::engine {
class Engine;
}

namespace ez::observability {

class Observer final : public engine::ChangeListener, private telemetry::LogTap {
 public:
  struct Ports {
    engine::Engine& engine;
    Store& store;
    storage::AttemptLogs& logs;
    telemetry::Registry& metrics;
    Clock& clock;
  };
  Observer(Config config, const std::string& version, const Ports& ports);
  ~Observer() override;

  void start();
  // Gives backends two seconds for what is left. Idempotent.
  void stop();

  [[nodiscard]] const Config& config() const { return config_; }
  void report(Reported reported);
  void model_called(const ModelCall& call);
  // A message that was published at that time has started the run.
  void message_started(RunId run, std::string_view topic, std::int64_t published_ms);
  // From then until now the knowledge graph took in tasks of the run.
  void graph_updated(const core::Run& run, std::int64_t from_ms);
  // `dropped`: lines that the worker gave up. Gives how many of `lines` were taken.
  std::size_t worker_logged(std::string_view worker, std::string_view principal, const Value::List& lines,
                            std::size_t dropped);
  void count_dropped_spans(std::size_t count) { dropped_spans_.increment(count); }

  // These may wait for the disk. After catch_up() the Store has all that has happened.
  void catch_up();
  [[nodiscard]] Trace trace(const core::Run& run);
  [[nodiscard]] Value::List backends();
  [[nodiscard]] Value::List alerts() const { return alerts_.view(); }

 private:
  void finished(const Cow<core::Run>& run) override { just_finished_.push_back(run); }
  void changed(const core::State& state, std::span<const core::RunEvent> events,
               std::uint64_t first_id) override;
  [[nodiscard]] bool full() const override { return false; }
  [[nodiscard]] Status flush() override { return {}; }
  [[nodiscard]] std::string trace_of(std::string_view run) override;
  void line(std::string json) override;

  [[nodiscard]] const core::Run* find_run(const core::State& state, RunId id) const;
  void note_failure(const core::State& state, const core::RunEvent& event);
  void note_assignment(const core::State& state, const core::RunEvent& event);
  void add_outer(const core::Run& run, Span span);
  bool keep_line(std::string json, std::size_t room);
  void run();
  bool drain();  // whether there was anything
  void drain_lines();
  void note_uptime();
  void fetch_due_runs();
  void measure();

  const Config config_;
  const Ports ports_;
  const std::int64_t made_ms_;  // what happened earlier is a replay of the log
  telemetry::Counter& dropped_spans_;
  telemetry::Counter& dropped_lines_;
  RunMetrics metrics_;
  Exporters exporters_;
  Alerts alerts_;

  // The engine's loop only:
  std::vector<Cow<core::Run>> just_finished_;
  AgentId newest_agent_;
  core::RunEvent last_failure_;

  std::mutex inbox_mutex_;
  Changes inbox_;
  std::size_t inbox_spans_ = 0;
  std::vector<std::string> lines_;
  std::size_t line_bytes_ = 0;
  std::vector<std::pair<RunId, TraceId>> trace_ids_;  // of runs that changed lately, by their number's rest

  std::mutex work_mutex_;  // taken before inbox_mutex_
  Tracer tracer_;
  std::int64_t up_since_ms_ = 0, up_until_ms_ = 0;

  std::atomic<bool> live_{false};
  Cancellation stop_;
  std::thread thread_;
};

}  // namespace ez::observability
