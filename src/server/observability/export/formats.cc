#include "observability/export/formats.h"

#include <functional>
#include <map>
#include "base/json.h"

namespace ez::observability {
namespace {

constexpr int kCumulative = 2;
constexpr int kStatusError = 2;

std::uint64_t nanoseconds_of(std::int64_t us) { return static_cast<std::uint64_t>(us) * 1000; }

void write_any(OtlpWriter& out, OtlpWriter::Field field, const Value& value) {
  out.begin(field);
  if (value.is_string()) out.text({1, "stringValue"}, value.as_string());
  if (value.is_bool()) out.flag({2, "boolValue"}, value.as_bool());
  if (value.is_int()) out.integer({3, "intValue"}, value.as_int());
  if (value.is_double()) out.real({4, "doubleValue"}, value.as_double());
  out.end();
}

void write_attributes(OtlpWriter& out, std::uint8_t number, const Value::Map& attributes,
                      std::string_view error = {}) {
  const auto write = [&](std::string_view key, const Value& value) {
    out.begin({number, ""});
    out.text({1, "key"}, key);
    write_any(out, {2, "value"}, value);
    out.end();
  };
  out.begin_list("attributes");
  for (const auto& [key, value] : attributes) write(key, value);
  if (!error.empty()) write("error.type", error);
  out.end_list();
}

// The three signals have the same envelope under other names.
std::string enveloped(Encoding encoding, const Resource& resource, const std::string& signal,
                      std::string_view items, std::size_t count,
                      const std::function<void(OtlpWriter&, std::size_t)>& write_item) {
  OtlpWriter out(encoding);
  out.begin_list("resource" + signal);
  out.begin({1, ""});
  out.begin({1, "resource"});
  Value attributes(Value::Map{{"service.name", resource.service},
                              {"service.version", resource.version},
                              {"service.instance.id", resource.instance}});
  for (const auto& [key, value] : resource.attributes) attributes.set(key, value);
  write_attributes(out, 1, attributes.as_map());
  out.end();
  out.begin_list("scope" + signal);
  out.begin({2, ""});
  out.begin({1, "scope"});
  out.text({1, "name"}, "ez");
  out.end();
  out.begin_list(items);
  for (std::size_t i = 0; i < count; ++i) {
    out.begin({2, ""});
    write_item(out, i);
    out.end();
  }
  out.end_list();
  out.end();
  out.end_list();
  out.end();
  out.end_list();
  return out.take();
}

void write_buckets(OtlpWriter& out, const std::vector<double>& bounds,
                   const telemetry::SeriesSnapshot& series) {
  std::uint64_t count = 0;
  out.begin_list("bucketCounts");
  for (const std::uint64_t bucket : series.buckets) {
    out.fixed({6, ""}, bucket);
    count += bucket;
  }
  out.end_list();
  out.fixed({4, "count"}, count);
  out.real({5, "sum"}, series.value);
  out.begin_list("explicitBounds");
  for (const double bound : bounds) out.real({7, ""}, bound);
  out.end_list();
  out.begin_list("exemplars");
  for (const auto& [bucket, exemplar] : series.exemplars) {
    out.begin({8, ""});
    out.fixed({2, "timeUnixNano"}, nanoseconds_of(exemplar.at_ms * 1000));
    out.real({3, "asDouble"}, exemplar.value);
    out.span_id({4, "spanId"}, exemplar.context.span);
    out.trace_id({5, "traceId"}, exemplar.context.trace);
    out.end();
  }
  out.end_list();
}

void write_metric(OtlpWriter& out, const telemetry::FamilySnapshot& family, std::int64_t since_ms,
                  std::int64_t now_ms) {
  using Field = OtlpWriter::Field;
  const bool counter = family.type == "counter";
  const bool histogram = family.type == "histogram";
  out.text({1, "name"}, family.name);
  out.text({2, "description"}, family.help);
  out.begin(counter ? Field{7, "sum"} : histogram ? Field{9, "histogram"} : Field{5, "gauge"});
  out.begin_list("dataPoints");
  for (const telemetry::SeriesSnapshot& series : family.series) {
    out.begin({1, ""});
    write_attributes(out, histogram ? 9 : 7, Value::Map(series.labels.begin(), series.labels.end()));
    out.fixed({2, "startTimeUnixNano"}, nanoseconds_of(since_ms * 1000));
    out.fixed({3, "timeUnixNano"}, nanoseconds_of(now_ms * 1000));
    if (histogram) {
      write_buckets(out, family.bounds, series);
    } else {
      out.real({4, "asDouble"}, series.value);
    }
    out.end();
  }
  out.end_list();
  if (counter || histogram) out.choice({2, "aggregationTemporality"}, kCumulative);
  if (counter) out.flag({3, "isMonotonic"}, true);
  out.end();
}

}  // namespace

std::vector<SpanOfTrace> spans_of(std::span<const Trace> traces) {
  std::vector<SpanOfTrace> out;
  for (const Trace& trace : traces) {
    for (const Span& span : trace.spans) out.push_back({trace.id, &span});
  }
  return out;
}

std::string otlp_traces(Encoding encoding, const Resource& resource, std::span<const SpanOfTrace> spans) {
  return enveloped(encoding, resource, "Spans", "spans", spans.size(), [&](OtlpWriter& out, std::size_t i) {
    const Span& span = *spans[i].span;
    out.trace_id({1, "traceId"}, spans[i].trace);
    out.span_id({2, "spanId"}, span.id);
    if (span.parent != 0) out.span_id({4, "parentSpanId"}, span.parent);
    out.text({5, "name"}, span.name);
    out.choice({6, "kind"}, static_cast<int>(span.kind));
    out.fixed({7, "startTimeUnixNano"}, nanoseconds_of(span.start_us));
    out.fixed({8, "endTimeUnixNano"}, nanoseconds_of(span.end_us));
    write_attributes(out, 9, span.attributes, span.error);
    if (span.error.empty()) return;
    out.begin({15, "status"});
    out.text({2, "message"}, span.error);
    out.choice({3, "code"}, kStatusError);
    out.end();
  });
}

std::string otlp_logs(Encoding encoding, const Resource& resource, std::span<const LogLine> lines) {
  return enveloped(
      encoding, resource, "Logs", "logRecords", lines.size(), [&](OtlpWriter& out, std::size_t i) {
        const Value& fields = lines[i].fields;
        const std::string_view level = fields.string_or("level", "");
        out.fixed({1, "timeUnixNano"}, nanoseconds_of(lines[i].at_us));
        out.choice({2, "severityNumber"}, level == "error"     ? 17
                                          : level == "warning" ? 13
                                          : level == "info"    ? 9
                                                               : 5);
        out.text({3, "severityText"}, level);
        write_any(out, {5, "body"}, fields.string_or("message", ""));
        Value::Map others = fields.as_map();
        std::erase_if(others, [](const auto& field) {
          return field.first == "time" || field.first == "level" || field.first == "message" ||
                 field.first == "trace_id" || field.first == "span_id";
        });
        write_attributes(out, 6, others);
        if (const TraceId trace = parse_trace_id(fields.string_or("trace_id", "")); trace.valid())
          out.trace_id({9, "traceId"}, trace);
        if (const std::uint64_t span = parse_span_id(fields.string_or("span_id", "")))
          out.span_id({10, "spanId"}, span);
      });
}

std::string otlp_metrics(Encoding encoding, const Resource& resource,
                         std::span<const telemetry::FamilySnapshot> families, std::int64_t now_ms) {
  return enveloped(
      encoding, resource, "Metrics", "metrics", families.size(),
      [&](OtlpWriter& out, std::size_t i) { write_metric(out, families[i], resource.started_ms, now_ms); });
}

std::string otlp_answer(Encoding encoding, std::size_t rejected, std::string_view why) {
  OtlpWriter out(encoding);
  if (rejected > 0) {
    out.begin({1, "partialSuccess"});
    out.integer({1, "rejectedSpans"}, static_cast<std::int64_t>(rejected));
    out.text({2, "errorMessage"}, why);
    out.end();
  }
  return out.take();
}

std::string zipkin_spans(const Resource& resource, std::span<const SpanOfTrace> spans) {
  const Value endpoint(Value::Map{{"serviceName", resource.service}});
  Value::List out;
  for (const auto& [trace, span] : spans) {
    Value::Map tags;
    for (const auto& [key, value] : span->attributes)
      tags.emplace_back(key, value.is_string() ? value : Value(to_json(value)));
    if (!span->error.empty()) tags.emplace_back("error", span->error);
    Value one(Value::Map{{"traceId", trace_id_text(trace)},
                         {"id", span_id_text(span->id)},
                         {"name", span->name},
                         {"timestamp", span->start_us},
                         {"duration", std::max<std::int64_t>(1, span->duration_us())},
                         {"localEndpoint", endpoint},
                         {"tags", std::move(tags)}});
    if (span->parent != 0) one.set("parentId", span_id_text(span->parent));
    if (span->kind == SpanKind::kClient) one.set("kind", "CLIENT");
    out.push_back(std::move(one));
  }
  return to_json(Value(std::move(out)));
}

std::string loki_push(const Resource& resource, std::span<const LogLine> lines) {
  std::map<std::string_view, Value::List> by_level;  // ids stay in the line: a label a run would swamp Loki
  for (const LogLine& line : lines) {
    by_level[line.fields.string_or("level", "")].emplace_back(
        Value::List{std::to_string(nanoseconds_of(line.at_us)), to_json(line.fields)});
  }
  Value::List streams;
  for (auto& [level, values] : by_level) {
    const Value::Map labels{
        {"service_name", resource.service}, {"instance", resource.instance}, {"level", level}};
    streams.emplace_back(Value::Map{{"stream", labels}, {"values", std::move(values)}});
  }
  return to_json(Value(Value::Map{{"streams", std::move(streams)}}));
}

}  // namespace ez::observability
