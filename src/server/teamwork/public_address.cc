#include "teamwork/public_address.h"

#include "base/ascii.h"
#include "http/gate.h"
#include "http/url.h"

namespace ez::teamwork {

std::string PublicAddress::of_server(const std::string& own_url) const {
  if (!url.empty()) return url;
  const auto own = http::parse_server_address(own_url);
  if (host.empty() || !own.ok()) return own_url;
  const std::string name = host.find(':') == host.npos ? host : "[" + std::string(strip(host, "[]")) + "]";
  return (tls ? "https://" : "http://") + name +
         (own->port == (tls ? 443 : 80) ? "" : ":" + std::to_string(own->port));
}

std::string PublicAddress::for_caller(std::string_view authority) const {
  const std::string called = (tls ? "https://" : "http://") + std::string(authority);
  const auto address = http::parse_server_address(called);
  // A caller from elsewhere may have come through a proxy, whose scheme and port only that caller knows.
  return !host.empty() && address.ok() && http::is_loopback_name(address->host) ? of_server(called) : url;
}

}  // namespace ez::teamwork
