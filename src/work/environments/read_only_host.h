// Answers a sandbox in the name of a public registry, from which it may read and to which it can send nothing
// (docs/adr/sandbox.md). The request goes on without a login, and with a fixed set of short headers.
//
// Bounds: those of Egress, and 4 GiB of an answer. Any thread; blocks until the client ends.
#pragma once

#include "environments/intercepted_client.h"

namespace ez::environments {

void serve_read_only_host(const InterceptedClient::Connection& connection);

// Why that request is no mere reading; empty: it is. Pure.
[[nodiscard]] std::string why_not_reading(const ProxyRequest& request);
// Those that go on to the host. Pure.
[[nodiscard]] std::vector<std::string> headers_for_reading(const ProxyRequest& request);

}  // namespace ez::environments
