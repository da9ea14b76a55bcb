#include "models/gateway/model_check.h"

#include <algorithm>
#include <map>
#include <set>

#include "base/json.h"
#include "base/rfc3339.h"
#include "config/text.h"
#include "models/upstream/fetch.h"

namespace ez::models {
namespace {

constexpr std::chrono::seconds kPatience{10};
constexpr std::int64_t kSoonMs = 60LL * 24 * 3'600'000;
constexpr char kOther[] = "Name another in agents.yaml or models.yaml.";
constexpr std::size_t kNamed = 5;  // of a list for people

using Wanted = std::map<std::string, std::set<std::string>>;  // models by provider

Wanted wanted(const ModelsConfig& config, const std::vector<std::string>& names) {
  Wanted out;
  const auto add = [&](const std::vector<Target>& targets) {
    for (const Target& target : targets) {
      if (target.model.find_first_of("*?") == std::string::npos) out[target.provider].insert(target.model);
    }
  };
  for (const ModelName& name : config.names) add(name.targets);
  for (const Provider& provider : config.providers) {
    for (const std::string& model : provider.models) add({{provider.name, model}});
  }
  for (const std::string& name : names) {
    if (const auto targets = config.resolve(name); targets.ok()) add(*targets);
  }
  return out;
}

http::StreamCall list_call(const Provider& provider) {
  const bool anthropic = provider.dialects.front() == Dialect::kAnthropicMessages;
  http::StreamCall call;
  call.method = "GET";
  call.url = provider.base_url + (anthropic ? "/models?limit=1000" : "/models");
  call.headers = {{"Accept", "application/json"}};
  const std::string secret = provider.keys.front().secret.value();
  if (anthropic) call.headers.emplace_back("anthropic-version", "2023-06-01");
  const bool bearer = !anthropic || provider.keys.front().is_bearer;
  if (!secret.empty() && !bearer) call.headers.emplace_back("x-api-key", secret);
  if (!secret.empty() && bearer) call.headers.emplace_back("Authorization", "Bearer " + secret);
  call.headers.insert(call.headers.end(), provider.headers.begin(), provider.headers.end());
  call.timeouts = {kPatience, kPatience, kPatience};
  call.proxy = provider.proxy;
  call.authorities = provider.authorities;
  return call;
}

// Names in the vendor's list, each also without its date, and the day on which the vendor shuts it down (""
// when none is set). Empty: it has no list that we can read.
std::map<std::string, std::string> listed(const Fetched& answer) {
  std::map<std::string, std::string> out;
  if (!answer.good()) return out;
  const auto body = parse_json(answer.body);
  const Value* data = body.ok() ? body->find("data") : nullptr;
  if (data == nullptr || !data->is_list() || body->bool_or("has_more", false)) return out;
  for (const Value& model : data->as_list()) {
    std::string_view id = model.string_or("id", "");
    if (id.starts_with("models/")) id.remove_prefix(7);  // Google
    if (id.empty()) continue;
    const std::string end(model.string_or("shutdown_date", ""));
    out.insert_or_assign(std::string(id), end);
    if (const std::string_view plain = undated_model(id); !plain.empty()) out.emplace(plain, end);
  }
  return out;
}

std::string joined(const std::set<std::string>& names) {
  std::string out;
  std::size_t count = 0;
  for (const std::string& name : names) {
    if (++count > kNamed) return out + " and " + std::to_string(names.size() - kNamed) + " more";
    if (!out.empty()) out += ", ";
    out += name;
  }
  return out;
}

void check_prices(const ModelsConfig& config, const Wanted& models, std::int64_t now_ms,
                  std::vector<ModelNote>& notes) {
  std::set<std::string> old;
  std::string oldest;
  for (const auto& [name, of_provider] : models) {
    if (config.find(name)->free) continue;
    for (const std::string& model : of_provider) {
      const Result<Price> price = config.price_of(*config.find(name), model);
      if (!price.ok() || price->assumed) {
        notes.push_back({price.ok() ? assumed_price_text(*price) : price.error().message(), ""});
        continue;
      }
      const auto dated = parse_rfc3339(price->dated + "T00:00:00Z");
      if (!dated || now_ms - *dated <= kOldPriceMs) continue;
      old.insert(name + "/" + model);
      if (oldest.empty() || price->dated < oldest) oldest = price->dated;
    }
  }
  if (old.empty()) return;
  notes.push_back({"prices are older than half a year (" + oldest + "): " + joined(old),
                   "Take a newer table with `ez prices update FILE|URL`, or tell one with `ez prices set`."});
}

}  // namespace

std::vector<ModelNote> check_models(const ModelsConfig& config, http::StreamClient& http,
                                    const std::vector<std::string>& names, std::int64_t now_ms) {
  const Wanted models = wanted(config, names);
  std::vector<ModelNote> notes;
  check_prices(config, models, now_ms, notes);
  if (config.cassette_mode == CassetteMode::kStrict) return notes;  // no provider is ever called
  std::vector<const Provider*> asked;
  std::vector<http::StreamCall> calls;
  for (const auto& [name, of_provider] : models) {
    if (config.find(name)->cloud != Cloud::kNone) continue;     // what an account may use there is in no list
    if (config.find(name)->keys.front().credentials) continue;  // a command gives the key
    asked.push_back(config.find(name));
    calls.push_back(list_call(*asked.back()));
  }
  const std::vector<Fetched> answers = fetch_all(http, std::move(calls));
  for (std::size_t i = 0; i < answers.size(); ++i) {
    const std::string& provider = asked[i]->name;
    if (answers[i].status == 401 || answers[i].status == 403) {
      notes.push_back({provider + " does not accept the key " + asked[i]->keys.front().label,
                       "Give it a key that is good; docs/agents/models.md says where keys are looked for."});
      continue;
    }
    const std::map<std::string, std::string> known = listed(answers[i]);
    if (known.empty()) continue;
    std::vector<std::string_view> candidates;
    for (const auto& [name, end] : known) candidates.emplace_back(name);
    for (const std::string& model : models.at(provider)) {
      auto found = known.find(model);
      if (found == known.end()) found = known.find(std::string(undated_model(model)));
      if (found != known.end()) {
        const auto ends = parse_rfc3339(found->second + "T00:00:00Z");
        if (ends && *ends - now_ms < kSoonMs)
          notes.push_back({provider + " shuts the model " + model + " down on " + found->second, kOther});
        continue;
      }
      const std::string_view near = config::nearest(model, candidates);
      notes.push_back(
          {provider + " does not list the model " + model,
           near.empty() ? std::string(kOther) : "Did its name change? It lists " + std::string(near) + "."});
    }
  }
  return notes;
}

}  // namespace ez::models
