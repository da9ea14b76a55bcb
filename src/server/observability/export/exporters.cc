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
  if (!want("metrics")) return;
  const auto before = std::exchange(sent_series_, {});
  std::vector<telemetry::FamilySnapshot> zeros;
  for (const telemetry::FamilySnapshot& family : families) {
    if (family.type == "gauge" || !family.name.starts_with("ez_")) continue;
    telemetry::FamilySnapshot fresh{family.name, family.help, family.type, family.bounds, {}};
    for (const telemetry::SeriesSnapshot& series : family.series) {
      std::uint64_t id = derive_id(0, family.name);
      for (const auto& [label, value] : series.labels) id = derive_id(id, value);
      sent_series_.insert(id);
      if (!before.contains(id))
        fresh.series.push_back({series.labels, 0, std::vector<std::uint64_t>(series.buckets.size()), {}});
    }
    if (!fresh.series.empty()) zeros.push_back(std::move(fresh));
  }
  if (!zeros.empty()) put_metrics(zeros, now_ms - 1);
  put_metrics(families, now_ms);
}

void Exporters::put_metrics(std::span<const telemetry::FamilySnapshot> families, std::int64_t at_ms) {
  std::size_t points = 0;
  for (const telemetry::FamilySnapshot& family : families) points += family.series.size();
  for (Outbox& to : outboxes_) {
    if (to.backend().signals.contains("metrics"))
      to.put({"metrics", "/v1/metrics", otlp_metrics(to.backend().encoding, resource_, families, at_ms),
              points});
  }
}

}  // namespace ez::observability
