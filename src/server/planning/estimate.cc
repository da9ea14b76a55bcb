#include "planning/estimate.h"

#include <algorithm>

#include "base/check.h"
#include "base/json.h"
#include "base/value_members.h"

namespace ez::planning {

std::string_view usual_effort_text();  // usual.json

namespace {

const Value& usual_effort() {
  static const Value value = [] {
    auto parsed = parse_json(usual_effort_text());
    EZ_CHECK(parsed.ok(), "usual.json is no JSON");
    return *parsed;
  }();
  return value;
}

std::int64_t percent(std::int64_t of, std::int64_t by) { return of / 100 * by + of % 100 * by / 100; }

}  // namespace

void price_task(TaskEstimate& out, const std::optional<models::Price>& price) {
  const Value& size = member_at(member_at(usual_effort(), "sizes"), out.size);
  const Value& factor = member_at(member_at(usual_effort(), "types"), out.agent);
  const std::int64_t whole = 100 + (out.reviewed ? usual_effort().int_or("review_percent", 0) : 0);
  const std::int64_t tokens_percent = percent(factor.int_or("tokens_percent", 100), whole);
  const std::int64_t minutes_percent = percent(factor.int_or("minutes_percent", 100), whole);
  models::Usage usage;
  usage.input_tokens = percent(size.int_or("input_tokens", 0), tokens_percent);
  usage.cache_read_tokens = percent(size.int_or("cached_tokens", 0), tokens_percent);
  usage.output_tokens = percent(size.int_or("output_tokens", 0), tokens_percent);
  out.tokens = (usage.input_tokens + usage.cache_read_tokens + usage.output_tokens) * out.instances;
  out.minutes = std::max<std::int64_t>(1, percent(size.int_or("minutes", 0), minutes_percent));
  out.priced = price.has_value();
  if (price) {
    models::Price one_call = *price;
    one_call.long_above = 0;  // the tokens are those of many calls
    out.cost_microusd = models::cost_microusd(one_call, usage) * out.instances;
  }
}

std::int64_t cost_with_design(std::int64_t microusd) {
  return percent(microusd, usual_effort().int_or("designed_percent", 100));
}

std::pair<std::int64_t, std::int64_t> cost_range(std::int64_t microusd) {
  return {percent(microusd, usual_effort().int_or("low_percent", 100)),
          percent(microusd, usual_effort().int_or("high_percent", 100))};
}

}  // namespace ez::planning
