#include "models/dialect/provider_error_words.h"

#include <algorithm>
#include <array>
#include <cmath>

#include "base/ascii.h"
#include "base/json.h"
#include "base/value_members.h"

namespace ez::models {
namespace {

constexpr std::size_t kMaxPlaces = 8;  // of a list of mistakes that are told
constexpr std::int64_t kDayMs = 86'400'000;
constexpr JsonLimits kRawLimits{64 * 1024, 16, 10'000};

template <std::size_t N>
bool has_any(std::string_view text, const std::array<std::string_view, N>& parts) {
  return std::any_of(parts.begin(), parts.end(),
                     [&](std::string_view part) { return text.find(part) != std::string_view::npos; });
}

std::string scalar_text(const Value* value) {
  if (value == nullptr) return {};
  if (value->is_string()) return value->as_string();
  if (value->is_int()) return std::to_string(value->as_int());
  return {};
}

// One mistake of a list as FastAPI and Pydantic write it: {"loc": ["body", "store"], "msg": "…"}.
std::string place_text(const Value& item) {
  if (item.is_string()) return item.as_string();
  if (!item.is_map()) return to_json(item);
  std::string what = scalar_text(item.find("msg"));
  if (what.empty()) what = scalar_text(item.find("message"));
  if (what.empty()) return to_json(item);
  std::string place;
  for (const Value& step : list_at(item, "loc")) {
    if (!place.empty()) place += '.';
    place += scalar_text(&step);
  }
  return place.empty() ? what : place + ": " + what;
}

// A reason that is no plain text: a list of mistakes, or a map around one.
std::string reason_text(const Value* reason) {
  if (reason == nullptr || reason->is_null()) return {};
  if (reason->is_map()) {
    for (const std::string_view key : {"detail", "message", "msg", "error"}) {
      if (std::string inner = reason_text(reason->find(key)); !inner.empty()) return inner;
    }
    return to_json(*reason);
  }
  if (!reason->is_list()) return scalar_text(reason);
  std::string out;
  for (std::size_t i = 0; i < std::min(reason->as_list().size(), kMaxPlaces); ++i) {
    if (!out.empty()) out += "; ";
    out += place_text(reason->as_list()[i]);
  }
  return out;
}

// Gateways of others put the words of the vendor behind them into metadata.raw: "Provider returned error"
// alone says nothing.
void add_raw(const Value& words, ProviderError& error) {
  const Value* metadata = words.find("metadata");
  const Value* raw = metadata == nullptr || !metadata->is_map() ? nullptr : metadata->find("raw");
  if (raw == nullptr) return;
  std::string reason;
  if (raw->is_string()) {
    const Result<Value> parsed = parse_json(raw->as_string(), kRawLimits);
    const Value* inner = parsed.ok() && parsed->is_map() ? parsed->find("error") : nullptr;
    reason = reason_text(inner != nullptr ? inner : parsed.ok() ? &*parsed : raw);
  } else {
    reason = reason_text(raw);
  }
  if (!reason.empty() && error.message.find(reason) == std::string::npos) error.message += ": " + reason;
}

// Google: details[] with {"@type": "…RetryInfo", "retryDelay": "4.2s"}.
void read_details(const Value& words, ProviderError& error) {
  for (const Value& detail : list_at(words, "details")) {
    if (!detail.is_map()) continue;
    if (const Value* delay = detail.find("retryDelay"); delay != nullptr && delay->is_string())
      error.retry_after_ms = parse_go_duration_ms(delay->as_string());
  }
}

bool says_context(const ProviderError& error, std::string_view message) {
  constexpr std::array<std::string_view, 5> kWords{"prompt is too long", "maximum context length",
                                                   "context window", "input length and `max_tokens` exceed",
                                                   "exceeds the available context size"};
  return error.code == "context_length_exceeded" || error.code == "string_above_max_length" ||
         has_any(message, kWords);
}

// The account or the key has no money or no right of use left, whoever set that limit.
bool says_quota(const ProviderError& error, std::string_view message) {
  constexpr std::array<std::string_view, 9> kCodes{
      "insufficient_quota", "billing_hard_limit_reached",   "billing_not_active",
      "billing_error",      "exceeded_current_quota_error", "usage_limit_reached",
      "budget_reached",     "insufficient_balance",         "insufficient_credits"};
  for (const std::string_view word : {std::string_view(error.code), std::string_view(error.type)}) {
    if (std::find(kCodes.begin(), kCodes.end(), word) != kCodes.end()) return true;
  }
  constexpr std::array<std::string_view, 10> kWords{
      "credit balance is too low",  "insufficient balance",        "insufficient credits",
      "insufficient funds",         "exceeded your current quota", "out of credits",
      "credits are depleted",       "used all available credits",  "key limit exceeded",
      "check your plan and billing"};
  if (has_any(message, kWords)) return true;
  // "You have reached your specified API usage limits", "exceeded its monthly spending cap", "hit the spend
  // limit of this project".
  constexpr std::array<std::string_view, 5> kReached{"reached", "exceeded", "exceeds", " hit ", "is over"};
  constexpr std::array<std::string_view, 10> kLimits{
      "usage limit",   "spending limit", "spend limit",   "spending cap",   "spend cap",
      "monthly limit", "billing limit",  "monthly quota", "monthly budget", "credit limit"};
  return has_any(message, kReached) && has_any(message, kLimits);
}

// A number and its unit, as people write it: "30 seconds", "2 min", "1.5 s".
std::optional<double> take_amount_ms(std::string_view& text) {
  std::size_t end = 0;
  while (end < text.size() && ((text[end] >= '0' && text[end] <= '9') || text[end] == '.')) ++end;
  std::string_view number = text.substr(0, end);
  if (number.ends_with('.')) number.remove_suffix(1);
  if (number.empty() || number.size() > 12) return std::nullopt;
  const std::optional<double> amount = parse_double(number);
  if (!amount) return std::nullopt;
  std::string_view rest = text.substr(end);
  while (rest.starts_with(' ')) rest.remove_prefix(1);
  std::size_t letters = 0;
  while (letters < rest.size() && rest[letters] >= 'a' && rest[letters] <= 'z') ++letters;
  const std::string_view unit = rest.substr(0, letters);
  double unit_ms = 0;
  if (unit == "ms" || unit.starts_with("milli")) {
    unit_ms = 1;
  } else if (unit == "s" || unit.starts_with("sec")) {
    unit_ms = 1'000;
  } else if (unit == "m" || unit.starts_with("min")) {
    unit_ms = 60'000;
  } else if (unit == "h" || unit.starts_with("hour") || unit == "hr" || unit == "hrs") {
    unit_ms = 3'600'000;
  } else if (unit == "d" || unit.starts_with("day")) {
    unit_ms = static_cast<double>(kDayMs);
  } else {
    return std::nullopt;
  }
  text = rest.substr(letters);
  return *amount * unit_ms;
}

}  // namespace

std::optional<std::int64_t> wait_in_words_ms(std::string_view message) {
  constexpr std::array<std::string_view, 6> kBefore{
      "retry in ", "again in ", "retry after ", "again after ", "please wait ", "retry your request after "};
  const std::string text = lower(message);
  for (const std::string_view before : kBefore) {
    for (std::size_t at = text.find(before); at != std::string::npos; at = text.find(before, at + 1)) {
      std::string_view rest = std::string_view(text).substr(at + before.size());
      for (const std::string_view filler : {"about ", "approximately ", "at least "}) {
        if (rest.starts_with(filler)) rest.remove_prefix(filler.size());
      }
      double sum_ms = 0;
      bool any = false;
      while (const std::optional<double> amount = take_amount_ms(rest)) {
        sum_ms += *amount;
        any = true;
        if (rest.starts_with(" and ")) rest.remove_prefix(5);
        while (rest.starts_with(' ')) rest.remove_prefix(1);
      }
      if (any)
        return static_cast<std::int64_t>(std::ceil(std::min(sum_ms, static_cast<double>(kDayMs)) - 1e-7));
    }
  }
  return std::nullopt;
}

void read_error_words(const Value& body, ProviderError& error) {
  const Value* root = &body;
  if (root->is_list() && !root->as_list().empty()) root = &root->as_list().front();  // Gemini's endpoint
  if (!root->is_map()) {
    if (root->is_string()) error.message = root->as_string();
    return;
  }
  error.request_id = scalar_text(root->find("request_id"));
  const Value* inner = root->find("error");
  if (inner != nullptr && inner->is_string()) {  // Ollama
    error.message = inner->as_string();
    inner = nullptr;
  }
  const Value& words = inner != nullptr && inner->is_map() ? *inner : *root;
  for (const std::string_view key : {"message", "detail", "errors"}) {
    if (error.message.empty()) error.message = reason_text(words.find(key));
  }
  add_raw(words, error);
  if (&words != root || words.string_or("type", "") != "error") error.type = scalar_text(words.find("type"));
  if (error.type.empty()) error.type = scalar_text(words.find("status"));  // Google: "RESOURCE_EXHAUSTED"
  error.code = scalar_text(words.find("code"));
  error.param = scalar_text(words.find("param"));
  read_details(words, error);
}

std::optional<ErrorKind> kind_of_words(const ProviderError& error) {
  const std::string message = lower(error.message);
  // Google says "quota" of what is free again in seconds; a moment to come back at says what is meant.
  const bool soon =
      error.retry_after_ms && *error.retry_after_ms < 3'600'000 && error.code != "insufficient_quota";
  if (says_quota(error, message)) {
    return soon && (error.status == 429 || error.type == "RESOURCE_EXHAUSTED") ? ErrorKind::kRateLimit
                                                                               : ErrorKind::kQuota;
  }
  if (says_context(error, message)) return ErrorKind::kContextTooLong;
  // Anthropic's newest models are closed to organizations with zero data retention.
  if (message.find("must have data retention enabled") != std::string::npos) return ErrorKind::kNotFound;
  for (const std::string_view word : {std::string_view(error.type), std::string_view(error.code)}) {
    if (word == "rate_limit_error" || word == "rate_limit_exceeded" || word == "RESOURCE_EXHAUSTED") {
      return ErrorKind::kRateLimit;
    }
    if (word == "overloaded_error" || word == "slow_down" || word == "server_overloaded" ||
        word == "server_is_overloaded" || word == "UNAVAILABLE") {
      return ErrorKind::kOverloaded;
    }
    if (word == "authentication_error" || word == "invalid_api_key" || word == "UNAUTHENTICATED") {
      return ErrorKind::kAuthentication;
    }
    if (word == "permission_error" || word == "PERMISSION_DENIED") return ErrorKind::kPermission;
    if (word == "not_found_error" || word == "model_not_found") return ErrorKind::kNotFound;
    if (word == "request_too_large") return ErrorKind::kTooLarge;
    if (word == "timeout_error") return ErrorKind::kTimeout;
    if (word == "api_error" || word == "server_error") return ErrorKind::kServer;
  }
  return std::nullopt;
}

}  // namespace ez::models
