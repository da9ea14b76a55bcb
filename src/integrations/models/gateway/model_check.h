// What is wrong with models that are configured, before a task finds out: gone from their vendor's list,
// without a price, or with one that is long out of date.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "http/stream_client.h"
#include "models/config/config.h"

namespace ez::models {

inline constexpr std::int64_t kOldPriceMs = 183LL * 24 * 3'600'000;  // half a year

struct ModelNote {
  std::string text;
  std::string advice;
};

// Of the names of the configuration and of `names` (of agent types); those that no provider with a key here
// serves are left out. Asks each vendor's list, at most ten seconds; a provider without one is taken at its
// word. Blocks.
[[nodiscard]] std::vector<ModelNote> check_models(const ModelsConfig& config, http::StreamClient& http,
                                                  const std::vector<std::string>& names, std::int64_t now_ms);

}  // namespace ez::models
