// agents::SecretPort over the worker API of a server.
#pragma once

#include <memory>

#include "agents/secrets/attempt_secrets.h"
#include "http/client.h"

namespace ez::agents {

[[nodiscard]] Result<std::unique_ptr<agents::SecretPort>> secrets_over_http(http::ClientOptions options);

}  // namespace ez::agents
