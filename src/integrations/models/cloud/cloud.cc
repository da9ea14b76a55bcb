#include "models/cloud/cloud.h"

#include <algorithm>
#include <array>

namespace ez::models {
namespace {

struct Family {
  std::string_view begins;  // a model's name
  std::string_view vendor;
};
constexpr std::array<Family, 9> kFamilies{{{"claude", "anthropic"},
                                           {"gpt-", "openai"},
                                           {"o3", "openai"},
                                           {"o4", "openai"},
                                           {"gemini-", "gemini"},
                                           {"mistral-", "mistral"},
                                           {"codestral", "mistral"},
                                           {"deepseek-", "deepseek"},
                                           {"kimi-", "kimi"}}};

const Family* family_of(std::string_view name) {
  const auto found = std::find_if(kFamilies.begin(), kFamilies.end(),
                                  [&](const Family& family) { return name.starts_with(family.begins); });
  return found == kFamilies.end() ? nullptr : &*found;
}

// Later models have one name everywhere. tests/cli_agents/test_model_tables.py checks this table.
struct DatedClaude {
  std::string_view name, bedrock, vertex;
};
constexpr DatedClaude kDatedClaudes[] = {
    {"claude-haiku-4-5", "claude-haiku-4-5-20251001-v1:0", "claude-haiku-4-5@20251001"},
    {"claude-sonnet-4-0", "claude-sonnet-4-20250514-v1:0", "claude-sonnet-4@20250514"},
    {"claude-sonnet-4-5", "claude-sonnet-4-5-20250929-v1:0", "claude-sonnet-4-5@20250929"},
    {"claude-opus-4-0", "claude-opus-4-20250514-v1:0", "claude-opus-4@20250514"},
    {"claude-opus-4-1", "claude-opus-4-1-20250805-v1:0", "claude-opus-4-1@20250805"},
    {"claude-opus-4-5", "claude-opus-4-5-20251101-v1:0", "claude-opus-4-5@20251101"},
    {"claude-opus-4-6", "claude-opus-4-6-v1", "claude-opus-4-6"}};

// By its name at Anthropic, with or without the date.
DatedClaude dated_claude(std::string_view model) {
  for (const DatedClaude& known : kDatedClaudes) {
    if (model == known.name || model == known.bedrock.substr(0, known.bedrock.rfind("-v"))) return known;
  }
  return {model, model, model};
}

bool is_claude(std::string_view model) { return vendor_at_cloud(model) == "anthropic"; }

// Bedrock's profiles that keep the data in a part of the world.
std::string_view part_of_world(std::string_view region) {
  if (region.starts_with("us-gov-")) return "us-gov.";
  if (region.starts_with("us-")) return "us.";
  if (region.starts_with("eu-")) return "eu.";
  if (region == "ap-northeast-1" || region == "ap-northeast-3") return "jp.";
  if (region == "ap-southeast-2" || region == "ap-southeast-4") return "au.";
  return "global.";
}

}  // namespace

std::optional<Cloud> find_cloud(std::string_view name) {
  if (name == "bedrock") return Cloud::kBedrock;
  if (name == "vertex") return Cloud::kVertex;
  if (name == "azure") return Cloud::kAzure;
  return std::nullopt;
}

// Bedrock puts regions and the vendor in front ("eu.anthropic."), and a version behind ("-v1:0").
std::string name_at_vendor(std::string_view model) {
  std::string_view name = model.substr(model.rfind('/') + 1);
  for (std::size_t dot = name.find('.'); dot != std::string_view::npos && family_of(name) == nullptr;
       dot = name.find('.')) {
    name.remove_prefix(dot + 1);
  }
  if (const std::size_t version = name.rfind("-v"); version != std::string_view::npos) {
    const std::string_view tail = name.substr(version + 2);
    if (!tail.empty() && tail.find_first_not_of("0123456789:") == std::string_view::npos)
      name = name.substr(0, version);
  }
  return std::string(name);
}

std::string_view vendor_at_cloud(std::string_view model) {
  const Family* family = family_of(name_at_vendor(model));
  return family == nullptr ? std::string_view() : family->vendor;
}

bool is_mantle(std::string_view root) { return root.find("//bedrock-mantle.") != std::string_view::npos; }

std::string name_at_cloud(Cloud cloud, std::string_view region, std::string_view model,
                          std::string_view root) {
  const Family* family = family_of(model);  // null: it has something in front
  std::string name(model);
  if (family == nullptr) return name;
  if (family->vendor == "anthropic") {
    const DatedClaude claude = dated_claude(model);
    if (cloud == Cloud::kVertex) return std::string(claude.vertex);
    if (cloud != Cloud::kBedrock) return name;
    if (is_mantle(root)) return "anthropic." + std::string(claude.name);
    return std::string(part_of_world(region)) + "anthropic." + std::string(claude.bedrock);
  }
  if (cloud == Cloud::kBedrock && family->vendor == "openai") return "openai." + name;
  if (cloud == Cloud::kVertex && family->vendor == "gemini") return "google/" + name;
  return name;
}

bool stays_in_region(Cloud cloud, std::string_view region, std::string_view model) {
  if (cloud == Cloud::kVertex) return region != "global";
  return cloud == Cloud::kBedrock && !name_at_cloud(cloud, region, model).starts_with("global.");
}

std::vector<Dialect> cloud_dialects(Cloud cloud, std::string_view model) {
  if (is_claude(model)) return {Dialect::kAnthropicMessages};
  if (cloud == Cloud::kVertex) return {Dialect::kOpenAiChat};
  return {Dialect::kOpenAiChat, Dialect::kOpenAiResponses};
}

std::string cloud_url(Cloud cloud, std::string_view root, const CloudCall& call) {
  std::string url(root);
  const bool messages = call.dialect == Dialect::kAnthropicMessages;
  if (cloud == Cloud::kVertex) {
    if (!messages) return url + "/endpoints/openapi/chat/completions";
    url += "/publishers/anthropic/models/";
    if (call.count_tokens) return url + "count-tokens:rawPredict";
    return url + std::string(call.model) + (call.stream ? ":streamRawPredict" : ":rawPredict");
  }
  if (messages) return url + "/anthropic/v1/messages" + (call.count_tokens ? "/count_tokens" : "");
  url += "/openai/v1";
  return url + (call.dialect == Dialect::kOpenAiResponses ? "/responses" : "/chat/completions");
}

std::vector<std::pair<std::string_view, std::string>> cloud_edits(Cloud cloud, const CloudCall& call) {
  if (cloud != Cloud::kVertex || call.dialect != Dialect::kAnthropicMessages) return {};
  if (call.count_tokens) return {{"anthropic_version", "\"vertex-2023-10-16\""}};
  return {{"anthropic_version", "\"vertex-2023-10-16\""}, {"model", ""}};  // the address names it
}

}  // namespace ez::models
