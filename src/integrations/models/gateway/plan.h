// Plan: what one call is going to be: its request read, its targets, the most that it may cost. Internal to
// gateway/.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "models/config/config.h"
#include "models/dialect/chat/chat.h"
#include "models/dialect/dialect.h"
#include "models/dialect/estimate.h"
#include "models/gateway/conversations.h"
#include "models/gateway/gateway.h"

namespace ez::models {

struct PlannedTarget {
  const Provider* provider = nullptr;
  std::string model;                       // the provider's name of it
  Dialect dialect = Dialect::kOpenAiChat;  // to speak with it
  bool stream = false;                     // what it is asked for, whatever the client wants
  UpstreamTraits traits;
  std::optional<Price> price;    // none: it is free
  std::int64_t input_upper = 0;  // tokens
  std::int64_t output_upper = 0;
  Tier asked_tier = Tier::kUnnamed;
  bool pins_tier = false;  // the gateway asks for the standard tier in place of the account's default
  Surcharges surcharges;
  std::int64_t upper_microusd = 0;
  // Of a conversation that this model has answered before:
  std::int64_t counted_tokens = 0;  // of that call's input
  std::int64_t cached_tokens = 0;   // the part of them that the provider's cache has
  std::optional<std::size_t> warm_key;
};

struct Plan {
  Endpoint endpoint = Endpoint::kMessages;
  Dialect client = Dialect::kAnthropicMessages;
  ChatRequest request;  // not of embeddings
  std::string model;    // the name that the client used
  bool stream = false;
  std::int64_t input_likely = 0;
  std::optional<Outline> outline;   // of a prompt that is worth remembering
  std::int64_t upper_microusd = 0;  // of the dearest target
  std::vector<PlannedTarget> targets;
  std::optional<std::int64_t> lowered;  // the limit of output, below what the client asked for
  bool local_count = false;             // count_tokens that no target of that dialect could answer
};

// Errors: JSON_INVALID, REQUEST_INVALID, PAYLOAD_TOO_LARGE, MODEL_NOT_FOUND, MODEL_NOT_ALLOWED,
// PRICE_UNKNOWN, DIALECT_UNSUPPORTED (embeddings of a provider that has none).
[[nodiscard]] Result<Plan> make_plan(const ModelsConfig& config, Endpoint endpoint, const LeaseInfo& lease,
                                     const Conversations& conversations, std::string_view body);

// The bytes for the target, and what they leave out. Errors: DIALECT_UNSUPPORTED, JSON_INVALID.
// `plan.request.stream` becomes the target's.
[[nodiscard]] Result<Rendered> body_for(Plan& plan, const PlannedTarget& target, std::string_view body);
[[nodiscard]] const std::string& base_url_of(const Provider& provider, const ProviderKey& key);
[[nodiscard]] std::string url_for(const Plan& plan, const PlannedTarget& target, const ProviderKey& key);
// With the key: the only place where a secret is put into a request. Credentials of a cloud add their proof
// when the request is complete.
[[nodiscard]] http::HeaderList headers_for(const Plan& plan, const PlannedTarget& target,
                                           const ProviderKey& key, const http::HeaderList& of_client);

}  // namespace ez::models
