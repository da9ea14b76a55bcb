// Decides whether a client may connect to an address, after the host's name was looked up.
#pragma once

#include <functional>
#include <string_view>

#include "base/result.h"

struct sockaddr;

namespace ez::http {

// Any thread. ADDRESS_REFUSED. An empty guard refuses nothing.
using AddressGuard = std::function<Status(std::string_view host, const sockaddr& address)>;

}  // namespace ez::http
