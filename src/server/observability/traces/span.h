// A span, as OpenTelemetry means it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>
#include "base/trace_context.h"
#include "base/value.h"

namespace ez::observability {

// What a span of ez stands for: run, task, waiting, assignment, attempt, merge, model, or a worker's step.
inline constexpr std::string_view kStepKey = "ez.step";

enum class SpanKind : std::uint8_t { kInternal = 1, kServer, kClient, kProducer, kConsumer };

struct Span {
  std::uint64_t id = 0;
  std::uint64_t parent = 0;
  std::string name;
  SpanKind kind = SpanKind::kInternal;
  bool sent = false;  // to the exporters, before its run ended
  std::int64_t start_us = 0;
  std::int64_t end_us = 0;
  std::string error;      // a code; empty: it went well
  Value::Map attributes;  // scalars, in any order

  void add(std::string_view key, Value value) { attributes.emplace_back(key, std::move(value)); }
  [[nodiscard]] std::int64_t duration_us() const { return end_us - start_us; }
  [[nodiscard]] std::string_view text(std::string_view key) const {
    for (const auto& [each, value] : attributes) {
      if (each == key && value.is_string()) return value.as_string();
    }
    return {};
  }
};

struct Trace {
  TraceId id;
  std::vector<Span> spans;  // the run's own is the first
};

}  // namespace ez::observability
