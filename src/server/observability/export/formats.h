// The bodies that backends take: OTLP, Zipkin's JSON (version 2) and Loki's push. Pure.
#pragma once

#include <span>
#include "observability/export/otlp_writer.h"
#include "observability/traces/span.h"
#include "telemetry/metrics.h"

namespace ez::observability {

// Who sends.
struct Resource {
  std::string service;
  std::string version;
  std::string instance;
  std::int64_t started_ms = 0;
  std::map<std::string, std::string> attributes{};  // go over the others
};

struct SpanOfTrace {
  TraceId trace;
  const Span* span;
};
[[nodiscard]] std::vector<SpanOfTrace> spans_of(std::span<const Trace> traces);

struct LogLine {
  std::int64_t at_us = 0;
  Value fields;  // as in the JSON log: level, component, message, …
};

[[nodiscard]] std::string otlp_traces(Encoding encoding, const Resource& resource,
                                      std::span<const SpanOfTrace> spans);
[[nodiscard]] std::string otlp_logs(Encoding encoding, const Resource& resource,
                                    std::span<const LogLine> lines);
[[nodiscard]] std::string otlp_metrics(Encoding encoding, const Resource& resource,
                                       std::span<const telemetry::FamilySnapshot> families,
                                       std::int64_t now_ms);
// The answer to an export of traces.
[[nodiscard]] std::string otlp_answer(Encoding encoding, std::size_t rejected, std::string_view why);
[[nodiscard]] std::string zipkin_spans(const Resource& resource, std::span<const SpanOfTrace> spans);
[[nodiscard]] std::string loki_push(const Resource& resource, std::span<const LogLine> lines);

}  // namespace ez::observability
