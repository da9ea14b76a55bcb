#include "models/prices.h"

#include <algorithm>
#include <limits>

#include "base/check.h"
#include "base/fields.h"
#include "base/json.h"
#include "base/money_text.h"
#include "config/model_catalogue.h"

namespace ez::models {

namespace {

constexpr std::int64_t kMaxPrice = 1'000'000'000'000;  // a million dollars for a million tokens
constexpr std::int64_t kMaxTokens = 1'000'000'000;
constexpr std::int64_t kPerMillion = 1'000'000;

using Wide = __int128;

// Of the standard rates; docs/formats/prices.md has the table.
std::int64_t tier_percent(const Price& price, Tier tier) {
  switch (tier) {
    case Tier::kFlex:
      return price.provider == "openai" ? 50 : 100;  // others use the name without a discount
    case Tier::kFast:
      return price.model.starts_with("gpt-5.5") ? 250 : 200;
    case Tier::kUltrafast:
      return 600;
    default:
      return 100;
  }
}

std::int64_t rounded_up(Wide microusd_per_million, const Price& price, Tier tier, bool regional) {
  constexpr Wide kDivisor = Wide{kPerMillion} * 100 * 100;
  const Wide scaled = microusd_per_million * tier_percent(price, tier) * (regional ? 110 : 100);
  const Wide whole = (scaled + kDivisor - 1) / kDivisor;
  constexpr Wide kMax = std::numeric_limits<std::int64_t>::max();
  return static_cast<std::int64_t>(std::min(whole, kMax));
}

const Rates& rates_for(const Price& price, std::int64_t input_tokens) {
  return price.long_above > 0 && input_tokens > price.long_above ? price.long_rates : price.rates;
}

// Reads "input", "output" and the cache prices, which are the input's where they are absent.
Rates parse_rates(ReadContext& context, Fields& fields) {
  Rates rates;
  const auto need = [&](std::string_view key) {
    const std::optional<std::int64_t> price = fields.integer(key, 0, kMaxPrice);
    if (!price) context.fail(fields.path().at(key), "a price in micro-dollars per million tokens is wanted");
    return price.value_or(0);
  };
  rates.input = need("input");
  rates.output = need("output");
  rates.cache_read = fields.integer("cache_read", 0, kMaxPrice).value_or(rates.input);
  rates.cache_write = fields.integer("cache_write", 0, kMaxPrice).value_or(rates.input);
  rates.cache_write_1h = fields.integer("cache_write_1h", 0, kMaxPrice).value_or(rates.cache_write);
  return rates;
}

void parse_price(ReadContext& context, Fields& fields, Price& price) {
  price.rates = parse_rates(context, fields);
  price.context_tokens = fields.integer("context_tokens", 0, kMaxTokens).value_or(0);
  price.max_output_tokens = fields.integer("max_output_tokens", 0, kMaxTokens).value_or(0);
  if (const Value* longer = fields.find_map("long")) {
    const FieldPath path = fields.path().at("long");
    Fields inner(context, *longer, path);
    const std::optional<std::int64_t> above = inner.integer("above", 1, kMaxTokens);
    if (!above) context.fail(path.at("above"), "a count of tokens is wanted");
    price.long_above = above.value_or(0);
    price.long_rates = parse_rates(context, inner);
    if (!inner.rest().is_null())
      context.fail(path.at(inner.rest().as_map().front().first), "an unknown member");
  }
}

void no_more(ReadContext& context, const Fields& fields) {
  const Value rest = fields.rest();
  if (!rest.is_null()) context.fail(fields.path().at(rest.as_map().front().first), "an unknown member");
}

void write_rates(Value& out, const Rates& rates) {
  out.set("input", rates.input);
  out.set("output", rates.output);
  out.set("cache_read", rates.cache_read);
  out.set("cache_write", rates.cache_write);
  out.set("cache_write_1h", rates.cache_write_1h);
}

Value price_value(const Price& price) {
  Value out;
  write_rates(out, price.rates);
  if (price.context_tokens > 0) out.set("context_tokens", price.context_tokens);
  if (price.max_output_tokens > 0) out.set("max_output_tokens", price.max_output_tokens);
  if (price.long_above > 0) {
    Value longer;
    longer.set("above", price.long_above);
    write_rates(longer, price.long_rates);
    out.set("long", std::move(longer));
  }
  return out;
}

void raise_rates(Rates& rates, const Rates& least) {
  for (const auto rate :
       {&Rates::input, &Rates::output, &Rates::cache_read, &Rates::cache_write, &Rates::cache_write_1h})
    rates.*rate = std::max(rates.*rate, least.*rate);
}

bool digits(std::string_view text) {
  return !text.empty() && std::all_of(text.begin(), text.end(), [](char c) { return c >= '0' && c <= '9'; });
}

}  // namespace

std::string_view undated_model(std::string_view model) {
  constexpr std::string_view kLatest = "-latest";
  if (model.ends_with(kLatest)) return model.substr(0, model.size() - kLatest.size());
  if (model.size() > 9 && (model[model.size() - 9] == '-' || model[model.size() - 9] == '@') &&
      digits(model.substr(model.size() - 8))) {
    return model.substr(0, model.size() - 9);
  }
  if (model.size() > 11) {
    const std::string_view tail = model.substr(model.size() - 11);
    if (tail[0] == '-' && digits(tail.substr(1, 4)) && tail[5] == '-' && digits(tail.substr(6, 2)) &&
        tail[8] == '-' && digits(tail.substr(9, 2))) {
      return model.substr(0, model.size() - 11);
    }
  }
  return {};
}

std::int64_t cost_microusd(const Price& price, const Usage& usage) {
  const Rates& rates = rates_for(price, usage.total_input());
  const std::int64_t hour = std::min(usage.cache_write_1h_tokens, usage.cache_write_tokens);
  Wide sum = Wide{usage.input_tokens} * rates.input;
  sum += Wide{usage.cache_read_tokens} * rates.cache_read;
  sum += Wide{usage.cache_write_tokens - hour} * rates.cache_write;
  sum += Wide{hour} * rates.cache_write_1h;
  sum += Wide{usage.output_tokens} * rates.output;
  return rounded_up(sum, price, usage.tier, usage.regional);
}

std::int64_t cost_upper_microusd(const Price& price, std::int64_t input_tokens, std::int64_t output_tokens,
                                 const Surcharges& possible) {
  const auto dearest = [&possible](const Rates& rates) {
    return std::max({rates.input, rates.cache_read, possible.cache_write ? rates.cache_write : 0,
                     possible.cache_write_1h ? rates.cache_write_1h : 0});
  };
  std::int64_t input = dearest(price.rates), output = price.rates.output;
  if (price.long_above > 0 && input_tokens > price.long_above) {
    input = std::max(input, dearest(price.long_rates));
    output = std::max(output, price.long_rates.output);
  }
  return rounded_up(Wide{input_tokens} * input + Wide{output_tokens} * output, price, possible.tier,
                    possible.regional);
}

Result<PriceTable> PriceTable::parse(std::string_view json) {
  const Result<Value> parsed = parse_json(json);
  if (!parsed.ok()) return Error(Code::PricesInvalid, parsed.error().message());
  ReadContext context{Code::PricesInvalid, std::nullopt};
  const FieldPath root;
  Fields fields(context, *parsed, root);
  PriceTable out;
  out.dated_ = fields.need_string("dated");
  static_cast<void>(fields.find("note"));
  const Value* models = fields.find_list("models");
  const FieldPath models_path = root.at("models");
  for (std::size_t i = 0; models != nullptr && i < models->as_list().size() && !context.failed(); ++i) {
    const FieldPath at = models_path.at(i);
    Fields entry(context, models->as_list()[i], at);
    Price price;
    price.provider = entry.need_string("provider");
    price.model = entry.need_string("model");
    price.dated = entry.string("dated");
    if (price.dated.empty()) price.dated = out.dated_;
    parse_price(context, entry, price);
    const Value* aliases = entry.find_list("aliases");
    no_more(context, entry);
    for (std::size_t a = 0; aliases != nullptr && a < aliases->as_list().size(); ++a) {
      const Value& alias = aliases->as_list()[a];
      if (!alias.is_string() ||
          !out.aliases_.emplace(Key{price.provider, alias.as_string()}, price.model).second) {
        context.fail(at.at("aliases"), "names that are not there already are wanted");
      }
    }
    const Key key{price.provider, price.model};
    if (!out.prices_.emplace(key, std::move(price)).second) context.fail(at, "the model is there twice");
  }
  if (const Value* fallback = fields.find_map("default")) {
    const FieldPath at = root.at("default");
    Fields entry(context, *fallback, at);
    Price price;
    price.dated = out.dated_;
    price.fallback = true;
    parse_price(context, entry, price);
    no_more(context, entry);
    out.default_ = std::move(price);
  }
  no_more(context, fields);
  if (context.error.has_value()) return *context.error;
  return out;
}

const PriceTable& PriceTable::builtin() {
  static const PriceTable* table = [] {
    Result<PriceTable> parsed = parse(config::catalogue_table("prices"));
    EZ_CHECK(parsed.ok(), "the price table of the binary cannot be read");
    return new PriceTable(std::move(parsed).value());
  }();
  return *table;
}

PriceTable PriceTable::with(const PriceTable& over) const {
  PriceTable out = *this;
  for (const auto& [key, price] : over.prices_) out.prices_.insert_or_assign(key, price);
  for (const auto& [key, model] : over.aliases_) out.aliases_.insert_or_assign(key, model);
  if (over.default_.has_value()) out.default_ = over.default_;
  out.dated_ = over.dated_;
  return out;
}

Result<Price> PriceTable::find(std::string_view provider, std::string_view model) const {
  const auto exact = [&](std::string_view name) -> const Price* {
    if (name.empty()) return nullptr;
    if (!provider.empty()) {
      const Key key{std::string(provider), std::string(name)};
      if (const auto found = prices_.find(key); found != prices_.end()) return &found->second;
      const auto alias = aliases_.find(key);
      if (alias == aliases_.end()) return nullptr;
      const auto found = prices_.find(Key{key.provider, alias->second});
      return found == prices_.end() ? nullptr : &found->second;
    }
    for (const auto& [key, price] : prices_) {
      if (key.model == name) return &price;
    }
    for (const auto& [key, real] : aliases_) {
      if (key.model != name) continue;
      const auto found = prices_.find(Key{key.provider, real});
      if (found != prices_.end()) return &found->second;
    }
    return nullptr;
  };
  const Price* found = exact(model);
  if (found == nullptr) found = exact(undated_model(model));
  if (found == nullptr && !provider.empty()) found = exact("*");
  if (found != nullptr) return *found;
  if (default_.has_value()) {
    Price price = *default_;
    price.provider = provider;
    price.model = model;
    return price;
  }
  const std::string of = provider.empty() ? std::string() : " of " + std::string(provider);
  return Error(Code::PriceUnknown, "the model \"" + std::string(model) + "\"" + of + " has no price",
               "Tell it, in dollars for a million tokens: ez prices set " +
                   std::string(provider.empty() ? "PROVIDER" : provider) + "/" + std::string(model) +
                   " --input USD --output USD");
}

Result<Price> PriceTable::find_or_assume(std::string_view provider, std::string_view model) const {
  if (Result<Price> known = find(provider, model); known.ok() || prices_.empty()) return known;
  const bool is_vendor = std::ranges::any_of(
      builtin().prices_, [&](const auto& entry) { return entry.first.provider == provider; });
  Price price;
  price.provider = provider;
  price.model = model;
  price.dated = dated_;
  price.fallback = price.assumed = true;
  for (const PriceTable* table : {this, &builtin()}) {
    for (const auto& [key, other] : table->prices_) {
      if (is_vendor && key.provider != provider) continue;
      raise_rates(price.rates, other.rates);
      raise_rates(price.long_rates, other.long_rates);
      if (other.long_above > 0 && (price.long_above == 0 || other.long_above < price.long_above))
        price.long_above = other.long_above;
    }
  }
  raise_rates(price.long_rates, price.rates);
  return price;
}

std::string assumed_price_text(const Price& price) {
  return "the price of " + price.model + " is unknown, so a conservative " + money_text(price.rates.input) +
         " in and " + money_text(price.rates.output) + " out per million tokens is assumed; `ez prices set " +
         price.provider + "/" + price.model + " --input USD --output USD` corrects it";
}

Value PriceTable::to_value() const {
  Value::List models;
  for (const auto& [key, price] : prices_) {
    Value entry = price_value(price);
    entry.set("provider", key.provider);
    entry.set("model", key.model);
    entry.set("dated", price.dated);
    Value::List aliases;
    for (const auto& [alias, model] : aliases_) {
      if (alias.provider == key.provider && model == key.model) aliases.emplace_back(alias.model);
    }
    if (!aliases.empty()) entry.set("aliases", Value(std::move(aliases)));
    models.push_back(std::move(entry));
  }
  Value out;
  out.set("dated", dated_);
  out.set("models", Value(std::move(models)));
  if (default_) out.set("default", price_value(*default_));
  return out;
}

std::vector<Price> PriceTable::all() const {
  std::vector<Price> out;
  for (const auto& [key, price] : prices_) out.push_back(price);
  return out;
}

}  // namespace ez::models
