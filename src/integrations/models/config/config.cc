#include "models/config/config.h"

#include <algorithm>

#include "models/config/glob.h"
#include "models/config/ready_made.h"
#include "personal/setup.h"

namespace ez::models {
namespace {

std::string shown(std::string_view text) { return "'" + std::string(text.substr(0, 128)) + "'"; }

}  // namespace

const Provider* ModelsConfig::find(std::string_view provider) const {
  for (const Provider& candidate : providers) {
    if (candidate.name == provider) return &candidate;
  }
  return nullptr;
}

Result<Price> ModelsConfig::price_of(const Provider& provider, std::string_view model) const {
  const auto prices = prices_now();
  Result<Price> own = prices->find_or_assume(provider.name, model);
  if (provider.cloud == Cloud::kNone) return own;
  if (own.ok() && !own->fallback && own->model != "*") return own;
  const std::string_view vendor = vendor_at_cloud(model);
  if (vendor.empty()) return own;
  Result<Price> listed = prices->find(vendor, name_at_vendor(model));
  if (!listed.ok() || listed->fallback) return own;
  // Clouds take a tenth more where the data stays in a region.
  if (stays_in_region(provider.cloud, provider.region, model)) {
    for (Rates* rates : {&listed->rates, &listed->long_rates}) {
      for (std::int64_t* rate :
           {&rates->input, &rates->output, &rates->cache_read, &rates->cache_write, &rates->cache_write_1h})
        *rate += (*rate + 9) / 10;
    }
  }
  return listed;
}

std::string ModelsConfig::assumed_price_note(std::string_view name) const {
  const auto targets = resolve(name);
  const Provider* provider = targets.ok() ? find(targets->front().provider) : nullptr;
  if (provider == nullptr || provider->free) return "";
  const auto price = price_of(*provider, targets->front().model);
  return price.ok() && price->assumed ? assumed_price_text(*price) : "";
}

std::string ModelsConfig::account_text(std::string_view name) const {
  const auto targets = resolve(name);
  const Provider* provider = targets.ok() ? find(targets->front().provider) : nullptr;
  if (provider == nullptr) return "";
  const std::string& own_url = provider->keys[0].base_url;
  return (provider->key_origin.empty() ? "the provider " + provider->name
                                       : "the key from " + provider->key_origin) +
         personal::at_host_of(own_url.empty() ? provider->base_url : own_url);
}

Status ModelsConfig::check_work(std::string_view name, std::string_view agent_type,
                                const std::string& repository) const {
  const auto targets = resolve(name);
  const Provider* provider = targets.ok() ? find(targets->front().provider) : nullptr;
  return provider != nullptr && provider->check_work ? provider->check_work(agent_type, repository)
                                                     : Status();
}

Result<std::vector<Target>> ModelsConfig::resolve(std::string_view name) const {
  for (const ModelName& known : names) {
    if (known.name == name) return known.targets;
  }
  if (const std::size_t slash = name.find('/'); slash != std::string_view::npos) {
    const std::string_view model = name.substr(slash + 1);
    if (find(name.substr(0, slash)) != nullptr && !model.empty()) {
      return std::vector<Target>{{std::string(name.substr(0, slash)), std::string(model)}};
    }
  }
  for (const Provider& provider : providers) {
    if (matches_any(provider.models, name)) {
      return std::vector<Target>{{provider.name, std::string(name)}};
    }
  }
  std::string message = "no provider that has a key here serves the model " + shown(name);
  for (const ReadyMade& made : ready_made()) {
    if (find(made.provider.name) != nullptr || !matches_any(made.provider.models, name)) continue;
    std::string variables;
    for (const std::string& variable : made.key_names)
      variables += (variables.empty() ? "" : " or ") + variable;
    message += "; set " + variables + " where the server starts";
  }
  return Error(Code::ModelNotFound, message);
}

Status ModelsConfig::allow(std::string_view agent_type, const std::vector<std::string>& task_models,
                           std::string_view name) const {
  auto found = agents.find(std::string(agent_type));
  if (found == agents.end()) found = agents.find("*");
  if (found != agents.end() && !matches_any(found->second, name)) {
    return Error(Code::ModelNotAllowed,
                 "agents of the type " + std::string(agent_type) + " may not use the model " + shown(name));
  }
  if (!task_models.empty() && !matches_any(task_models, name)) {
    return Error(Code::ModelNotAllowed, "this task may not use the model " + shown(name));
  }
  return {};
}

}  // namespace ez::models
