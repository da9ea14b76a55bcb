// agents::SecretPort over the worker API of a server.
#pragma once

#include <memory>

#include "http/client.h"
#include "workplace/job/attempt_secrets.h"

namespace ez::agents {

[[nodiscard]] Result<std::unique_ptr<agents::SecretPort>> secrets_over_http(http::ClientOptions options);

}  // namespace ez::agents
