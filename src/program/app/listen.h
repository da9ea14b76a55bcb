// The address of --listen, and the URL under which this machine reaches it. Pure.
#pragma once

#include <cstdint>
#include <string>

#include "base/result.h"

namespace ez::app {

struct Listen {
  std::string address;
  std::uint16_t port = 0;
};

// "127.0.0.1:7878", "[::1]:7878", ":7878" (all addresses of IPv4), "7878".
[[nodiscard]] Result<Listen> parse_listen(const std::string& text);
[[nodiscard]] std::string url_of(const std::string& address, std::uint16_t port, bool tls);

}  // namespace ez::app
