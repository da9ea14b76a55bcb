#include "observability/export/exporters.h"

#include <algorithm>

namespace ez::observability {
namespace {

constexpr std::size_t kSpansABatch = 1'024;
constexpr std::size_t kLinesABatch = 256;

}  // namespace

Exporters::Exporters(const std::vector<Backend>& backends, Resource resource, telemetry::Registry& metrics)
    : resource_(std::move(resource)) {
  for (const Backend& backend : backends) outboxes_.emplace_back(backend, metrics);
}

bool Exporters::want(std::string_view signal) const {
  return std::ranges::any_of(outboxes_,
                             [&](const Outbox& to) { return to.backend().signals.contains(signal); });
}

void Exporters::send_traces(std::span<const Trace> traces) {
  const std::vector<SpanOfTrace> spans = spans_of(traces);
  for (Outbox& to : outboxes_) {
    if (!to.backend().signals.contains("traces")) continue;
    for (std::size_t at = 0; at < spans.size(); at += kSpansABatch) {
      const auto batch = std::span(spans).subspan(at, std::min(kSpansABatch, spans.size() - at));
      if (to.backend().type == "zipkin") {
        to.put({"traces", "/api/v2/spans", zipkin_spans(resource_, batch), batch.size()});
      } else {
        to.put({"traces", "/v1/traces", otlp_traces(to.backend().encoding, resource_, batch), batch.size()});
      }
    }
  }
}

void Exporters::send_lines(std::string_view signal, std::span<const LogLine> lines) {
  for (Outbox& to : outboxes_) {
    if (!to.backend().signals.contains(signal)) continue;
    for (std::size_t at = 0; at < lines.size(); at += kLinesABatch) {
      const auto batch = lines.subspan(at, std::min(kLinesABatch, lines.size() - at));
      if (to.backend().type == "loki") {
        to.put({signal, "/loki/api/v1/push", loki_push(resource_, batch), batch.size()});
      } else {
        to.put({signal, "/v1/logs", otlp_logs(to.backend().encoding, resource_, batch), batch.size()});
      }
    }
  }
}

void Exporters::send_metrics(std::span<const telemetry::FamilySnapshot> families, std::int64_t now_ms) {
  std::size_t points = 0;
  for (const telemetry::FamilySnapshot& family : families) points += family.series.size();
  for (Outbox& to : outboxes_) {
    if (to.backend().signals.contains("metrics"))
      to.put({"metrics", "/v1/metrics", otlp_metrics(to.backend().encoding, resource_, families, now_ms),
              points});
  }
}

}  // namespace ez::observability
