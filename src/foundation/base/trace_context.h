// A place in a trace, and its text in W3C Trace Context (`traceparent`). Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace ez {

struct TraceId {
  std::uint64_t high = 0;
  std::uint64_t low = 0;
  [[nodiscard]] bool valid() const { return (high | low) != 0; }
  bool operator==(const TraceId&) const = default;
};

struct TraceContext {
  TraceId trace;
  std::uint64_t span = 0;
  bool sampled = false;
};

[[nodiscard]] std::string span_id_text(std::uint64_t id);
[[nodiscard]] std::string trace_id_text(TraceId id);
// Zero for what is not 16, or 32, hexadecimal digits.
[[nodiscard]] std::uint64_t parse_span_id(std::string_view text);
[[nodiscard]] TraceId parse_trace_id(std::string_view text);

[[nodiscard]] std::string traceparent_text(const TraceContext& context);
[[nodiscard]] std::optional<TraceContext> parse_traceparent(std::string_view text);

// An id that everybody who knows the three gets alike; never zero. Stored data depends on it.
[[nodiscard]] std::uint64_t derive_id(std::uint64_t parent, std::string_view name, std::uint64_t number = 0);

}  // namespace ez
