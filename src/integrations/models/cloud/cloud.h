// Clouds that sell other vendors' models: where a request to one goes, in which dialect, how it names the
// model, and whose price it has. Pure; docs/agents/models.md has the configuration.
//
//   bedrock  Amazon: {root}/anthropic/v1/messages, {root}/openai/v1/chat/completions, …/responses
//   vertex   Google: {root}/v1/projects/P/locations/L/publishers/anthropic/models/M:streamRawPredict,
//            …/endpoints/openapi/chat/completions
//   azure    Microsoft: {root}/anthropic/v1/messages, {root}/openai/v1/chat/completions, …/responses
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "models/dialect/chat/chat.h"

namespace ez::models {

enum class Cloud : std::uint8_t { kNone, kBedrock, kVertex, kAzure };
[[nodiscard]] std::optional<Cloud> find_cloud(std::string_view name);

// The vendor of a model by its name there, as a ready-made provider is called: "us.anthropic.claude-opus-5-5"
// is anthropic's. Empty: nobody's that we know.
[[nodiscard]] std::string_view vendor_at_cloud(std::string_view model);
// Its name at that vendor: "claude-opus-5-5".
[[nodiscard]] std::string name_at_vendor(std::string_view model);

// As the cloud names it: Bedrock wants the vendor in front, and the part of the world in which the data
// stays, "eu.anthropic.claude-opus-5-5" of eu-central-1; Vertex the publisher. A name that has them stays.
// Older Claude models also have a date or a version there.
[[nodiscard]] std::string name_at_cloud(Cloud cloud, std::string_view region, std::string_view model,
                                        std::string_view root = {});
// Whether `root` is Bedrock's Mantle endpoint, which has other model names and another signing name.
[[nodiscard]] bool is_mantle(std::string_view root);
[[nodiscard]] bool stays_in_region(Cloud cloud, std::string_view region, std::string_view model);

// What the cloud speaks for that model, the best first.
[[nodiscard]] std::vector<Dialect> cloud_dialects(Cloud cloud, std::string_view model);

struct CloudCall {
  Dialect dialect = Dialect::kOpenAiChat;
  std::string_view model;  // as the cloud names it
  bool stream = false;
  bool count_tokens = false;
};
// `root`: the provider's base_url, or the account's.
[[nodiscard]] std::string cloud_url(Cloud cloud, std::string_view root, const CloudCall& call);
// Top-level members that the body needs changed, as edit_object() takes them; the model's name is in it.
[[nodiscard]] std::vector<std::pair<std::string_view, std::string>> cloud_edits(Cloud cloud,
                                                                                const CloudCall& call);

}  // namespace ez::models
