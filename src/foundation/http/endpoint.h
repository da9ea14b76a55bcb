// From the endpoint that a user names to the options of a client.
#pragma once

#include "base/result.h"
#include "config/endpoint.h"
#include "http/client.h"

namespace ez::http {

// The client options of an endpoint: its token is read. TOKEN_FILE_UNSAFE, IO_FAILED.
[[nodiscard]] Result<ClientOptions> client_options(const config::Endpoint& endpoint);

}  // namespace ez::http
