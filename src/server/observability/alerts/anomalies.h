// The series in which the server looks for anomalies, each with a Detector whose past is in the Store.
// One thread.
#pragma once

#include "observability/alerts/detector.h"
#include "observability/alerts/query.h"
#include "observability/store.h"

namespace ez::observability {

class Anomalies {
 public:
  Anomalies(std::int64_t step_ms, MetricHistory& history, Store& store, telemetry::Registry& metrics);

  // Judges each series once a step, and sets ez_anomaly.
  void look(std::int64_t now_ms);
  // What changed against when, for a series of ez_anomaly; empty for all others.
  [[nodiscard]] std::string sentence(const Labels& labels) const;

 private:
  struct Watched {
    Detector detector;
    std::string sentence;
  };
  using Key = std::pair<std::string, std::string>;  // series, subject
  void judge(std::size_t kind, const Labels& labels, double value, std::int64_t now_ms);

  const std::int64_t step_ms_;
  MetricHistory& history_;
  Store& store_;
  telemetry::Family<telemetry::Gauge>& gauges_;
  std::vector<Query> queries_;
  std::map<Key, Watched> watched_;
  std::int64_t looked_ms_ = 0;
};

}  // namespace ez::observability
