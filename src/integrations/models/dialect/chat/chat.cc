#include "models/dialect/chat/chat.h"

#include <array>

#include "models/dialect/members.h"

namespace ez::models {

namespace {

constexpr std::array<std::string_view, 4> kDialects{"anthropic-messages", "openai-chat", "openai-responses",
                                                    "gemini"};
constexpr std::size_t kProviderDialects = 3;  // the first ones
constexpr std::array<std::string_view, 8> kStopReasons{"unknown",       "end_turn",      "max_tokens",
                                                       "stop_sequence", "tool_use",      "pause_turn",
                                                       "refusal",       "context_window"};

}  // namespace

std::string_view dialect_name(Dialect dialect) { return kDialects.at(static_cast<std::size_t>(dialect)); }

std::optional<Dialect> find_dialect(std::string_view name) {
  for (std::size_t i = 0; i < kProviderDialects; ++i) {
    if (kDialects[i] == name) return static_cast<Dialect>(i);
  }
  return std::nullopt;
}

std::string_view stop_reason_name(StopReason reason) {
  return kStopReasons.at(static_cast<std::size_t>(reason));
}

Tier tier_named(std::string_view name) {
  if (name.empty() || name == "auto") return Tier::kUnnamed;
  if (name == "flex") return Tier::kFlex;
  if (name == "fast" || name == "priority") return Tier::kFast;
  return name == "ultrafast" ? Tier::kUltrafast : Tier::kStandard;
}

std::int64_t Usage::total_input() const {
  return add_counts(add_counts(input_tokens, cache_read_tokens), cache_write_tokens);
}

}  // namespace ez::models
