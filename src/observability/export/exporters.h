// Hands signals, in batches and in their form, to the exporters that want them. Thread-safe; never waits.
#pragma once

#include <list>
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
  void send_metrics(std::span<const telemetry::FamilySnapshot> families, std::int64_t now_ms);
  [[nodiscard]] std::list<Outbox>& outboxes() { return outboxes_; }

 private:
  const Resource resource_;
  std::list<Outbox> outboxes_;
};

}  // namespace ez::observability
