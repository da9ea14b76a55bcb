// Hands signals, in batches and in their form, to the exporters that want them. Thread-safe; never waits.
#pragma once

#include <list>
#include <unordered_set>
#include "observability/export/formats.h"
#include "observability/export/outbox.h"

namespace ez::observability {

class Exporters {
 public:
  Exporters(const std::vector<Backend>& backends, Resource resource, telemetry::Registry& metrics);

  [[nodiscard]] bool want(std::string_view signal) const;
  void send_traces(std::span<const Trace> traces);
  // `signal`: "logs" or "output".
  void send_lines(std::string_view signal, std::span<const LogLine> lines);
  // A series that counts, and is new, is first sent as zero (ADR 209). One thread at a time.
  void send_metrics(std::span<const telemetry::FamilySnapshot> families, std::int64_t now_ms);
  [[nodiscard]] std::list<Outbox>& outboxes() { return outboxes_; }

 private:
  void put_metrics(std::span<const telemetry::FamilySnapshot> families, std::int64_t at_ms);

  const Resource resource_;
  std::list<Outbox> outboxes_;
  std::unordered_set<std::uint64_t> sent_series_;
};

}  // namespace ez::observability
