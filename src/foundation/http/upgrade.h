// A GET that turns its connection into a tunnel. libcurl cannot hand a TLS connection over, so this one
// request is written here. Internal to http/.
#pragma once

#include "http/transfers.h"
#include "http/url.h"

namespace ez::http {

// As Transfers::send(), for a request with on_switch.
[[nodiscard]] Result<ClientAnswer> request_upgrade(const ServerAddress& server, const ClientOptions& options,
                                                   const Transfers::Call& call);

}  // namespace ez::http
