#include "models/gateway/plan.h"

#include <algorithm>

#include "base/json.h"
#include "http/message.h"
#include "models/dialect/dialect.h"
#include "models/dialect/listing.h"
#include "models/gateway/cost_bound.h"

namespace ez::models {
namespace {

constexpr std::int64_t kUnknownOutput = 131'072;  // tokens of a model whose limit nobody knows
constexpr std::int64_t kUnknownContext = 1'048'576;
constexpr std::int64_t kLeastOutlined = 4'096;  // a smaller prompt is cheap to reserve, and no cache takes it

bool speaks(const std::vector<Dialect>& dialects, Dialect dialect) {
  return std::find(dialects.begin(), dialects.end(), dialect) != dialects.end();
}

CloudCall cloud_call(const Plan& plan, const PlannedTarget& target) {
  return {target.dialect, target.model, target.stream, plan.endpoint == Endpoint::kCountTokens};
}

// A provider gives signs of life only in streams. What none of them can give as one is asked for as a whole.
bool can_stream(const ChatRequest& request) {
  if (request.answers > 1) return false;
  const Value* modalities = request.extras.find("modalities");
  if (request.extras.bool_or("background", false)) return false;
  return modalities == nullptr || *modalities == Value(Value::List{Value("text")});
}

Result<PlannedTarget> plan_target(const ModelsConfig& config, const Plan& plan, const Target& target,
                                  const Estimate& estimate) {
  PlannedTarget out;
  out.provider = config.find(target.provider);
  const Provider& provider = *out.provider;
  const bool is_cloud = provider.cloud != Cloud::kNone;
  out.model = is_cloud ? name_at_cloud(provider.cloud, provider.region, target.model, provider.base_url)
                       : target.model;
  const std::vector<Dialect> dialects =
      is_cloud ? cloud_dialects(provider.cloud, target.model) : provider.dialects;
  const auto traits = [&](Passage passage) {
    if (!is_cloud) return traits_of(provider.vendor, target.model, passage, provider.traits);
    return traits_of(vendor_at_cloud(target.model), name_at_vendor(target.model), passage, provider.traits);
  };
  out.traits = traits(Passage::kTranslated);
  out.dialect = dialect_for(plan.request, dialects, out.traits);
  if (out.dialect == plan.client) out.traits = traits(Passage::kPassed);
  if (plan.endpoint == Endpoint::kEmbeddings) {
    out.dialect = Dialect::kOpenAiChat;
    if (is_cloud || !speaks(dialects, out.dialect)) {
      return Error(Code::DialectUnsupported, "the provider " + target.provider + " has no embeddings");
    }
  }
  out.input_upper = estimate.input_upper + (out.traits.image_tiles ? estimate.tiles_upper : 0);
  if (!out.provider->free) {
    EZ_ASSIGN(out.price, config.price_of(provider, target.model));
  }
  const std::int64_t context = out.price ? out.price->context_tokens : 0;
  const std::int64_t most_output = out.price ? out.price->max_output_tokens : 0;
  if (!estimate.bounded) out.input_upper = std::max(out.input_upper, context > 0 ? context : kUnknownContext);
  if (plan.endpoint == Endpoint::kEmbeddings || plan.endpoint == Endpoint::kCountTokens) return out;
  out.output_upper = output_upper(plan.request, most_output > 0 ? most_output : kUnknownOutput);
  const TraitSettings& own = provider.traits;
  const bool limited = std::any_of(own.begin(), own.end(),
                                   [](const auto& setting) { return setting.first == "default_max_tokens"; });
  if (most_output > 0 && !limited) out.traits.default_max_tokens = most_output;
  out.stream = plan.stream || (provider.streams && can_stream(plan.request));
  return out;
}

// The members that say how long an answer may be.
std::vector<std::pair<std::string_view, std::string>> limit_edits(const Plan& plan,
                                                                  const PlannedTarget& target) {
  const std::string limit = std::to_string(*plan.lowered);
  switch (target.dialect) {
    case Dialect::kAnthropicMessages:
      return {{"max_tokens", limit}};
    case Dialect::kOpenAiResponses:
      return {{"max_output_tokens", limit}};
    default:
      break;
  }
  if (target.traits.max_completion_tokens) {
    return {{"max_completion_tokens", limit}, {"max_tokens", ""}};
  }
  return {{"max_tokens", limit}, {"max_completion_tokens", ""}};
}

}  // namespace

Dialect dialect_of(Endpoint endpoint) {
  switch (endpoint) {
    case Endpoint::kMessages:
    case Endpoint::kCountTokens:
      return Dialect::kAnthropicMessages;
    case Endpoint::kResponses:
      return Dialect::kOpenAiResponses;
    case Endpoint::kGemini:
      return Dialect::kGemini;
    default:
      return Dialect::kOpenAiChat;
  }
}

std::string_view path_of(Endpoint endpoint) {
  switch (endpoint) {
    case Endpoint::kMessages:
      return "/v1/messages";
    case Endpoint::kCountTokens:
      return "/v1/messages/count_tokens";
    case Endpoint::kChat:
      return "/v1/chat/completions";
    case Endpoint::kResponses:
      return "/v1/responses";
    case Endpoint::kGemini:
      return "/v1beta/models/{call}";
    default:
      return "/v1/embeddings";
  }
}

bool forwarded_header(std::string_view name) {
  return http::same_name(name, "anthropic-version") || http::same_name(name, "anthropic-beta") ||
         http::same_name(name, "openai-beta");
}

Result<Plan> make_plan(const ModelsConfig& config, Endpoint endpoint, const LeaseInfo& lease,
                       const Conversations& conversations, std::string_view body) {
  Plan plan;
  plan.endpoint = endpoint;
  plan.client = dialect_of(endpoint);
  Estimate estimate;
  if (endpoint == Endpoint::kEmbeddings) {
    EZ_ASSIGN(const EmbeddingsRequest request, parse_embeddings_request(body));
    plan.model = request.model;
    estimate.input_upper = estimate.input_likely = request.input_upper;
  } else {
    EZ_ASSIGN(plan.request, parse_request(plan.client, body));
    plan.model = plan.request.model;
    plan.stream = plan.request.stream && endpoint != Endpoint::kCountTokens;
    estimate = estimate_request(plan.request);
    if (endpoint != Endpoint::kCountTokens && estimate.input_upper >= kLeastOutlined)
      plan.outline = outline_of(plan.request);
  }
  const auto earlier = plan.outline ? conversations.recall(lease, plan.model, *plan.outline) : nullptr;
  plan.input_likely = estimate.input_likely;
  EZ_ASSIGN(std::vector<Target> targets, config.resolve(plan.model));
  if (!lease.provider.empty()) {
    std::erase_if(targets, [&lease](const Target& target) { return target.provider != lease.provider; });
    if (targets.empty()) return Error(Code::ModelNotAllowed, "this key may only call " + lease.provider);
  }
  EZ_TRY(config.allow(lease.agent_type, lease.models, plan.model));
  for (const Target& target : targets) {
    if (const auto& check = config.find(target.provider)->check_work) {
      const Status allowed = check(lease.agent_type, lease.repository);
      if (!allowed.ok() && plan.targets.empty()) return allowed.error();
      if (!allowed.ok()) continue;
    }
    auto planned = plan_target(config, plan, target, estimate);
    // A stand-in that cannot serve the call is left out; the first has to say why.
    if (!planned.ok() && plan.targets.empty() && &target == &targets.back()) return planned.error();
    if (!planned.ok()) continue;
    set_cost_bound(*planned, plan, estimate, lease, earlier.get());
    plan.upper_microusd = std::max(plan.upper_microusd, planned->upper_microusd);
    plan.targets.push_back(std::move(planned).value());
  }
  if (endpoint == Endpoint::kCountTokens) {
    std::erase_if(plan.targets, [](const PlannedTarget& target) {
      return target.dialect != Dialect::kAnthropicMessages ||
             target.provider->cloud == Cloud::kBedrock;  // it does not count
    });
    plan.local_count = plan.targets.empty();
  }
  return plan;
}

namespace {

// As its dialect has it, wherever it goes.
Result<Rendered> dialect_body(Plan& plan, const PlannedTarget& target, std::string_view body) {
  if (plan.endpoint == Endpoint::kEmbeddings || plan.endpoint == Endpoint::kCountTokens) {
    std::string name;
    append_json_string(name, target.model);
    EZ_ASSIGN(std::string edited, edit_object(body, {{"model", name}}));
    return Rendered{std::move(edited), {}};
  }
  plan.request.stream = target.stream;
  if (target.dialect == plan.client) {
    EZ_ASSIGN(Rendered passed, pass_request(plan.client, body, plan.request, target.model, target.traits));
    std::vector<std::pair<std::string_view, std::string>> edits;
    if (plan.lowered) edits = limit_edits(plan, target);
    if (target.stream && !plan.stream) edits.emplace_back("stream", "true");
    if (edits.empty()) return passed;
    EZ_ASSIGN(passed.body, edit_object(passed.body, edits));
    return passed;
  }
  return render_request(target.dialect, plan.request, target.model, target.traits);
}

}  // namespace

Result<Rendered> body_for(Plan& plan, const PlannedTarget& target, std::string_view body) {
  EZ_ASSIGN(Rendered out, dialect_body(plan, target, body));
  auto edits = cloud_edits(target.provider->cloud, cloud_call(plan, target));
  if (target.pins_tier) edits.emplace_back("service_tier", R"("default")");
  if (edits.empty()) return out;
  EZ_ASSIGN(out.body, edit_object(out.body, edits));
  return out;
}

const std::string& base_url_of(const Provider& provider, const ProviderKey& key) {
  return key.base_url.empty() ? provider.base_url : key.base_url;
}

std::string url_for(const Plan& plan, const PlannedTarget& target, const ProviderKey& key) {
  const std::string& base = base_url_of(*target.provider, key);
  if (target.provider->cloud != Cloud::kNone)
    return cloud_url(target.provider->cloud, base, cloud_call(plan, target));
  if (plan.endpoint == Endpoint::kEmbeddings) return base + "/embeddings";
  if (plan.endpoint == Endpoint::kCountTokens) return base + "/messages/count_tokens";
  switch (target.dialect) {
    case Dialect::kAnthropicMessages:
      return base + "/messages";
    case Dialect::kOpenAiResponses:
      return base + "/responses";
    default:
      return base + "/chat/completions";
  }
}

http::HeaderList headers_for(const Plan& plan, const PlannedTarget& target, const ProviderKey& key,
                             const http::HeaderList& of_client) {
  http::HeaderList headers{{"Content-Type", "application/json"},
                           {"Accept", target.stream ? "text/event-stream" : "application/json"}};
  const Cloud cloud = target.provider->cloud;
  const bool bearer = key.is_bearer || cloud == Cloud::kBedrock || cloud == Cloud::kVertex;
  if (target.dialect == Dialect::kAnthropicMessages) {
    if (!key.secret.empty() && bearer) headers.emplace_back("Authorization", "Bearer " + key.secret.value());
    if (!key.secret.empty() && !bearer) headers.emplace_back("x-api-key", key.secret.value());
    const bool same = plan.client == Dialect::kAnthropicMessages;
    if (!same || !http::find_header(of_client, "anthropic-version")) {
      headers.emplace_back("anthropic-version", "2023-06-01");
    }
  } else if (!key.secret.empty() && cloud == Cloud::kAzure) {
    headers.emplace_back("api-key", key.secret.value());
  } else if (!key.secret.empty()) {
    headers.emplace_back("Authorization", "Bearer " + key.secret.value());
  }
  if (target.dialect == plan.client) {
    for (const auto& header : of_client) {
      if (forwarded_header(header.first)) headers.push_back(header);
    }
  }
  headers.insert(headers.end(), target.provider->headers.begin(), target.provider->headers.end());
  return headers;
}

}  // namespace ez::models
