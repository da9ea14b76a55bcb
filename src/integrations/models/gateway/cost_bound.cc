#include "models/gateway/cost_bound.h"

#include <algorithm>

namespace ez::models {
namespace {

std::int64_t bound_of(const PlannedTarget& target, std::int64_t input_tokens, std::int64_t output_tokens) {
  return target.price ? cost_upper_microusd(*target.price, input_tokens, output_tokens, target.surcharges)
                      : 0;
}

std::int64_t answers_of(const Plan& plan) { return std::max<std::int64_t>(plan.request.answers, 1); }

std::int64_t bound_with_limit(const Plan& plan, std::int64_t tokens) {
  std::int64_t microusd = 0;
  for (const PlannedTarget& target : plan.targets)
    microusd = std::max(microusd, bound_of(target, target.input_upper, tokens * answers_of(plan)));
  return microusd;
}

// An answer needs room for the thinking that was asked for, and something beside it.
std::int64_t least_limit(const Plan& plan) {
  const auto& thinking = plan.request.thinking;
  return kLeastOutput + (thinking && thinking->enabled ? thinking->budget_tokens : 0);
}

// An account can have a dearer tier or region as its default, which only an answer shows.
void set_surcharges(PlannedTarget& target, const Plan& plan, const Estimate& estimate, const LeaseInfo& lease,
                    const Usage* served) {
  const Provider& provider = *target.provider;
  const Value& extras = plan.request.extras;
  const bool knows_default = served != nullptr && provider.keys.size() == 1;
  Surcharges& possible = target.surcharges;
  possible.cache_write_1h = estimate.marks_long_cache;
  if (target.dialect == Dialect::kAnthropicMessages) {
    const bool is_anthropic = provider.vendor == "anthropic";
    const std::string_view region = extras.string_or("inference_geo", "");
    target.asked_tier = tier_named(extras.string_or("speed", ""));
    possible.cache_write = estimate.marks_cache || !is_anthropic;
    possible.regional = region.empty() ? is_anthropic && !knows_default : region != "global";
  } else {
    if (plan.client != Dialect::kAnthropicMessages)
      target.asked_tier = tier_named(extras.string_or("service_tier", ""));
    const bool is_open = target.asked_tier == Tier::kUnnamed;
    const bool is_openai = provider.vendor == "openai" && provider.cloud == Cloud::kNone;
    target.pins_tier = is_open && is_openai && lease.limit_microusd >= 0;
    if (is_open && !target.pins_tier && !knows_default && (is_openai || provider.cloud == Cloud::kAzure))
      possible.tier = Tier::kFast;
  }
  possible.tier = std::max(possible.tier, target.asked_tier);
  if (served == nullptr) return;
  possible.tier = std::max(possible.tier, served->tier);
  possible.regional = possible.regional || served->regional;
  possible.cache_write = possible.cache_write || served->cache_write_tokens > 0;
  possible.cache_write_1h = possible.cache_write_1h || served->cache_write_1h_tokens > 0;
}

}  // namespace

void set_cost_bound(PlannedTarget& target, const Plan& plan, const Estimate& estimate, const LeaseInfo& lease,
                    const AnsweredCall* earlier) {
  if (plan.endpoint == Endpoint::kCountTokens) return;
  const bool same_model =
      earlier != nullptr && earlier->model == target.model && earlier->dialect == target.dialect;
  const bool same_provider = same_model && earlier->provider == target.provider->name;
  if (same_model && estimate.bounded) {
    target.counted_tokens = std::min(earlier->usage.total_input(), target.input_upper);
    const std::int64_t added = added_tokens_upper(earlier->outline, *plan.outline) +
                               (target.traits.image_tiles ? estimate.tiles_upper : 0);
    target.input_upper = std::min(target.input_upper, target.counted_tokens + added);
  }
  if (same_provider && plan.outline->continues) {
    target.warm_key = earlier->key;
    target.cached_tokens = std::max<std::int64_t>(target.counted_tokens - earlier->usage.input_tokens, 0);
  }
  if (plan.endpoint != Endpoint::kEmbeddings)
    set_surcharges(target, plan, estimate, lease, same_provider ? &earlier->usage : nullptr);
  target.upper_microusd = bound_of(target, target.input_upper, target.output_upper);
}

Reservation reservation_within(const Plan& plan, std::int64_t microusd) {
  std::int64_t too_many = 0;
  for (const PlannedTarget& target : plan.targets)
    too_many = std::max(too_many, target.output_upper / answers_of(plan));
  std::int64_t tokens = least_limit(plan);
  if (plan.upper_microusd <= microusd || too_many <= tokens) return {plan.upper_microusd, std::nullopt};
  while (tokens + 1 < too_many) {
    const std::int64_t middle = tokens + (too_many - tokens) / 2;
    (bound_with_limit(plan, middle) <= microusd ? tokens : too_many) = middle;
  }
  // A call that reserves everything keeps its siblings waiting, and uses up the budget if it is lost.
  tokens = std::min(tokens, std::max({kAmpleOutput, least_limit(plan), tokens / 2}));
  return {bound_with_limit(plan, tokens), tokens};
}

void lower_output(Plan& plan, std::int64_t tokens) {
  plan.lowered = plan.request.max_tokens = tokens;
  plan.upper_microusd = bound_with_limit(plan, tokens);
  for (PlannedTarget& target : plan.targets) {
    target.output_upper = tokens * answers_of(plan);
    target.upper_microusd = bound_of(target, target.input_upper, target.output_upper);
  }
}

std::int64_t likely_uncached_tokens(const Plan& plan, const PlannedTarget& target) {
  return std::clamp(plan.input_likely, target.counted_tokens, target.input_upper) - target.cached_tokens;
}

std::int64_t next_call_microusd(const Plan& plan, const PlannedTarget& target, const Usage& usage) {
  const std::int64_t growth = target.counted_tokens > 0 ? target.input_upper - target.counted_tokens : 0;
  return bound_of(target, std::min(usage.total_input(), target.input_upper) + growth,
                  std::min(target.output_upper, least_limit(plan)));
}

std::int64_t claimed_cost(const PlannedTarget& target, Usage usage) {
  if (usage.tier == Tier::kUnnamed) usage.tier = std::max(target.asked_tier, Tier::kStandard);
  return target.price ? cost_microusd(*target.price, usage) : 0;
}

UsageSum most_of(const PlannedTarget& target, const std::optional<Usage>& input, std::int64_t output_tokens) {
  UsageSum sum;
  sum.calls = 1;
  sum.failed = 1;
  Usage usage = input.value_or(Usage{});
  if (!input) usage.input_tokens = target.input_upper;
  usage.output_tokens = std::max(usage.output_tokens, std::min(output_tokens, target.output_upper));
  sum.input_tokens = static_cast<std::uint64_t>(usage.input_tokens);
  sum.cache_read_tokens = static_cast<std::uint64_t>(usage.cache_read_tokens);
  sum.cache_write_tokens = static_cast<std::uint64_t>(usage.cache_write_tokens);
  sum.output_tokens = static_cast<std::uint64_t>(usage.output_tokens);
  sum.microusd = input ? std::min(claimed_cost(target, usage), target.upper_microusd)
                       : bound_of(target, usage.input_tokens, usage.output_tokens);
  sum.unconfirmed_microusd =
      sum.microusd - (input ? std::min(claimed_cost(target, *input), sum.microusd) : 0);
  return sum;
}

}  // namespace ez::models
