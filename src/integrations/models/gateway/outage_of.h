// Which failures of a call are trouble outside the work. Pure.
#pragma once

#include "base/outage.h"
#include "models/config/config.h"
#include "models/dialect/provider_error.h"

namespace ez::models {

// None: the request or the budget is at fault.
[[nodiscard]] Outage outage_of(const ProviderError& error, std::int64_t now_ms);
// None: the model is served, or no known provider would serve it with a key either.
[[nodiscard]] Outage missing_key(const ModelsConfig& config, const std::string& model);

}  // namespace ez::models
