// A worker's certificate binds its name: with it a worker registers as NAME, or as NAME-TYPE for a further
// agent type, and speaks only for those agents and their leases. Tokens and API keys are bound to no name.
//
// Endpoints that take the key of a lease need none of this: only the lease's agent was given that key.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "api/context.h"

namespace ez::api {

// For whom a request speaks. An agent or a lease that does not exist is left to the endpoint.
struct WorkerClaim {
  AgentId agent{};
  std::vector<Fence> leases{};
  std::string name{};  // of an agent to be registered, with its type; of a worker process, without
  std::string type{};
};

[[nodiscard]] bool has_certificate(const Deferred& answer);

// Goes on when the caller may: at once without a certificate, otherwise on the render thread. A refusal is
// answered with PERMISSION_DENIED, and recorded.
void as_own_worker(Context& context, const DeferredPtr& answer, WorkerClaim claim,
                   std::function<void()> go_on);

}  // namespace ez::api
