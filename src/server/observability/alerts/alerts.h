// Alerts: evaluates the rules, and tells receivers of groups that have changed or have lasted long.
// Thread-safe.
#pragma once

#include <list>
#include "base/clock.h"
#include "observability/alerts/anomalies.h"
#include "observability/alerts/notification.h"

namespace ez::observability {

class Alerts {
 public:
  // All three outlive it.
  Alerts(const AlertConfig& config, Store& store, telemetry::Registry& metrics, Clock& clock);

  // From one thread at a time. Counters rise from what begin() has seen.
  void begin(std::span<const telemetry::FamilySnapshot> families) {
    history_.record(families, clock_.monotonic_us() / 1000);
  }
  void evaluate(std::span<const telemetry::FamilySnapshot> families);
  // Those that are pending, firing or silenced.
  [[nodiscard]] Value::List view() const;
  [[nodiscard]] std::list<Outbox>& receivers() { return receivers_; }

 private:
  void raise(const Rule& rule, const Labels& labels, double value, std::int64_t now_ms);
  void notify(std::int64_t now_ms);

  const AlertConfig& config_;
  Store& store_;
  Clock& clock_;
  MetricHistory history_;
  Anomalies anomalies_;
  telemetry::Gauge& firing_;
  std::list<Outbox> receivers_;
  std::map<std::pair<Labels, std::string>, std::int64_t> told_ms_;  // by group and receiver
  mutable std::mutex mutex_;
  std::map<Labels, Alert> alerts_;  // guarded by mutex_
};

}  // namespace ez::observability
