#include "api/model_route.h"

#include "config/cost_role.h"
#include "models/dialect/traits.h"

namespace ez::api {

Value model_route(const models::ModelsConfig& config, const models::LeaseInfo& lease,
                  const std::string& model, const std::string& effort) {
  const auto targets = config.resolve(model);
  const models::Provider* provider = targets.ok() ? config.find(targets->front().provider) : nullptr;
  const bool is_served = provider != nullptr && config.allow(lease.agent_type, lease.models, model).ok();
  // An agent on a sign-in has no provider here.
  const models::UpstreamTraits traits =
      provider == nullptr ? models::traits_of("", model, models::Passage::kTranslated)
                          : models::traits_of(provider->vendor, targets->front().model,
                                              models::Passage::kTranslated, provider->traits);
  const bool takes_effort = traits.reasoning_effort || traits.output_effort;
  return Value::Map{{"provider", is_served ? provider->name : ""},
                    {"effort", takes_effort ? models::nearest_effort(traits, effort) : ""}};
}

std::string_view role_of_caller(const Request& request) {
  for (const std::string_view name : {"x-api-key", "x-goog-api-key", "authorization"}) {
    if (const auto key = request.headers.find(name)) return config::marked_role(*key);
  }
  return {};
}

}  // namespace ez::api
