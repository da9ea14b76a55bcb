#include "observability/worker_line.h"

#include <algorithm>
#include "base/rfc3339.h"
#include "telemetry/log.h"
#include "telemetry/text.h"

namespace ez::observability {
namespace {

constexpr std::size_t kWorkerLineFields = 32;
constexpr std::size_t kWorkerKeyBytes = 128;
constexpr std::size_t kWorkerValueBytes = 2'048;

}  // namespace

std::optional<Value> worker_line(const Value& given, std::int64_t now_ms) {
  const auto clean = [](std::string_view text, std::size_t most) {
    return telemetry::utf8_clean(telemetry::process_logger().redactor().redact(text, most));
  };
  const std::string_view message = given.string_or("message", "");
  telemetry::Level level{};
  if (message.empty() || !telemetry::parse_level(given.string_or("level", ""), level) ||
      level == telemetry::Level::kOff)
    return std::nullopt;
  Value line(Value::Map{});
  for (const auto& [key, value] : given.as_map()) {
    if (line.as_map().size() == kWorkerLineFields) break;
    if (value.is_map() || value.is_list() || value.is_null()) continue;
    Value kept = value;
    if (value.is_string()) kept = clean(value.as_string(), kWorkerValueBytes);
    if (telemetry::is_secret_name(key, !value.is_string())) kept = telemetry::kRedacted;
    line.set(clean(key, kWorkerKeyBytes), std::move(kept));  // two names may have become one
  }
  const std::int64_t at_ms = parse_rfc3339(given.string_or("time", "")).value_or(now_ms);
  line.set("time", format_time(std::clamp<std::int64_t>(at_ms, 0, now_ms)));
  line.set("level", telemetry::level_name(level));
  line.set("component", "agent");
  line.set("message", clean(message, kWorkerValueBytes));
  return line;
}

}  // namespace ez::observability
