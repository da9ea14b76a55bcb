// What a worker learns before it starts an agent, and the role in which that agent then calls.
#pragma once

#include "api/context.h"
#include "models/gateway/gateway.h"

namespace ez::api {

// `route` of GET /v1/usage: the provider that would serve the model to this lease (empty: none may), and the
// effort that the model takes in place of `effort` (empty: none).
[[nodiscard]] Value model_route(const models::ModelsConfig& config, const models::LeaseInfo& lease,
                                const std::string& model, const std::string& effort);

// By the mark on its key (config/cost_role.h).
[[nodiscard]] std::string_view role_of_caller(const Request& request);

}  // namespace ez::api
