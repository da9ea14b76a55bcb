// The forms in which providers write times: RFC 3339, HTTP dates, Go durations, plain seconds.
#include <array>
#include <cmath>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/ascii.h"
#include "base/json.h"
#include "base/rfc3339.h"
#include "models/dialect/provider_error.h"

namespace ez::models {

namespace {

constexpr std::int64_t kDayMs = 86'400'000;
constexpr double kMaxWaitMs = 30.0 * 86'400'000.0;

bool take(std::string_view& text, std::string_view wanted) {
  if (!text.starts_with(wanted)) return false;
  text.remove_prefix(wanted.size());
  return true;
}

// "Sun, 22 Nov 2026 16:48:00 GMT"
std::optional<std::int64_t> parse_http_date_ms(std::string_view text) {
  constexpr std::string_view kMonths = "JanFebMarAprMayJunJulAugSepOctNovDec";
  if (text.size() != 29 || text.substr(3, 2) != ", " || !text.ends_with(" GMT")) return std::nullopt;
  const std::size_t month = kMonths.find(text.substr(8, 3));
  if (month == std::string_view::npos || month % 3 != 0) return std::nullopt;
  const std::string number = std::to_string(101 + month / 3).substr(1);
  return parse_rfc3339(std::string(text.substr(12, 4)) + "-" + number + "-" + std::string(text.substr(5, 2)) +
                       "T" + std::string(text.substr(17, 8)) + "Z");
}

// A plain decimal that is not negative, no exponent.
std::optional<double> take_decimal(std::string_view& text) {
  std::size_t end = 0;
  while (end < text.size() && (is_digit(text[end]) || text[end] == '.')) ++end;
  if (end == 0 || end > 30 || !is_digit(text.front())) return std::nullopt;
  const std::string_view number = text.substr(0, end);
  if (number.back() == '.' || number.find('.') != number.rfind('.')) return std::nullopt;
  // JSON has no leading zeroes; a header may ("06").
  std::string_view plain = number;
  while (plain.size() > 1 && plain.front() == '0' && is_digit(plain[1])) plain.remove_prefix(1);
  text.remove_prefix(end);
  return parse_double(plain);
}

}  // namespace

std::optional<std::int64_t> parse_provider_time_ms(std::string_view text) {
  std::string time(strip(text));
  if (time.size() > 10 && time[10] == ' ') time[10] = 'T';
  return parse_rfc3339(time);
}

std::optional<std::int64_t> parse_go_duration_ms(std::string_view text) {
  text = strip(text);
  if (text.empty()) return std::nullopt;
  double total = 0;
  bool units = false;
  while (!text.empty()) {
    const std::optional<double> number = take_decimal(text);
    if (!number) return std::nullopt;
    double unit_ms = 1'000;
    if (text.empty() && !units) {
      // Plain seconds.
    } else if (take(text, "ms")) {
      unit_ms = 1;
    } else if (take(text, "us") || take(text, "\xC2\xB5s") || take(text, "\xCE\xBCs")) {
      unit_ms = 1e-3;
    } else if (take(text, "ns")) {
      unit_ms = 1e-6;
    } else if (take(text, "d")) {
      unit_ms = static_cast<double>(kDayMs);
    } else if (take(text, "h")) {
      unit_ms = 3'600'000;
    } else if (take(text, "m")) {
      unit_ms = 60'000;
    } else if (!take(text, "s")) {
      return std::nullopt;
    }
    units = true;
    total += *number * unit_ms;
    if (!(total <= kMaxWaitMs)) return std::nullopt;
  }
  return static_cast<std::int64_t>(std::ceil(total - 1e-7));
}

std::optional<std::int64_t> parse_retry_after(const http::HeaderList& headers, std::int64_t now_ms) {
  std::optional<std::int64_t> wait;
  if (const auto field = http::find_header(headers, "retry-after-ms")) {
    std::string_view text = strip(*field);
    const std::optional<double> number = take_decimal(text);
    if (number && text.empty() && *number <= kMaxWaitMs) wait = static_cast<std::int64_t>(std::ceil(*number));
  }
  if (const auto field = http::find_header(headers, "retry-after"); field && !wait) {
    std::string_view text = strip(*field);
    if (const auto date = parse_http_date_ms(text)) {
      wait = std::max<std::int64_t>(0, *date - now_ms);
    } else {
      const std::optional<double> number = take_decimal(text);
      if (number && text.empty() && *number * 1e3 <= kMaxWaitMs) {
        wait = static_cast<std::int64_t>(std::ceil(*number * 1e3));
      }
    }
  }
  if (wait) wait = std::min(*wait, kDayMs);
  return wait;
}

namespace {

std::optional<std::int64_t> header_count(const http::HeaderList& headers, std::string_view name) {
  const auto field = http::find_header(headers, name);
  if (!field) return std::nullopt;
  std::string_view text = strip(*field);
  const std::optional<double> number = take_decimal(text);
  if (!number || !text.empty() || *number > 1e15) return std::nullopt;
  return static_cast<std::int64_t>(*number);
}

RateLimit anthropic_limit(const http::HeaderList& headers, const std::string& name) {
  RateLimit limit;
  const std::string prefix = "anthropic-ratelimit-" + name;
  limit.limit = header_count(headers, prefix + "-limit");
  limit.remaining = header_count(headers, prefix + "-remaining");
  if (const auto reset = http::find_header(headers, prefix + "-reset"))
    limit.reset_at_ms = parse_provider_time_ms(*reset);
  return limit;
}

RateLimit openai_limit(const http::HeaderList& headers, const std::string& name, std::int64_t now_ms) {
  RateLimit limit;
  limit.limit = header_count(headers, "x-ratelimit-limit-" + name);
  limit.remaining = header_count(headers, "x-ratelimit-remaining-" + name);
  if (const auto reset = http::find_header(headers, "x-ratelimit-reset-" + name)) {
    if (const auto wait = parse_go_duration_ms(*reset)) limit.reset_at_ms = now_ms + *wait;
  }
  return limit;
}

bool known(const RateLimit& limit) { return limit.limit || limit.remaining || limit.reset_at_ms; }

}  // namespace

bool RateLimits::any() const {
  return known(requests) || known(tokens) || known(input_tokens) || known(output_tokens);
}

RateLimits parse_rate_limits(const http::HeaderList& headers, std::int64_t now_ms) {
  RateLimits limits;
  limits.requests = anthropic_limit(headers, "requests");
  if (!known(limits.requests)) limits.requests = openai_limit(headers, "requests", now_ms);
  limits.tokens = anthropic_limit(headers, "tokens");
  if (!known(limits.tokens)) limits.tokens = openai_limit(headers, "tokens", now_ms);
  limits.input_tokens = anthropic_limit(headers, "input-tokens");
  limits.output_tokens = anthropic_limit(headers, "output-tokens");
  return limits;
}

}  // namespace ez::models
