// A small server without credentials: /healthz, /readyz, and the routes that it is given.
#pragma once

#include "http/server.h"

namespace ez::kube {

// `listen`: ADDRESS:PORT, or :PORT for all addresses of IPv4. INVALID_ARGUMENT, ADDRESS_IN_USE.
[[nodiscard]] Result<std::unique_ptr<http::Server>> start_probe_server(
    const std::string& listen, std::function<bool()> ready, http::Router router = {},
    std::shared_ptr<const http::TlsContext> tls = nullptr);

}  // namespace ez::kube
