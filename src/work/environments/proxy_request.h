// What a client asks of an HTTP proxy (RFC 9110, RFC 9112): a tunnel, `CONNECT host:port`, or one request in
// the absolute form, `GET http://host/path`. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.h"

namespace ez::environments {

inline constexpr std::size_t kMaxProxyHead = 32 * 1024;  // request line and headers

struct ProxyRequest {
  bool tunnel = false;
  std::string host;  // small letters, no dot at the end; an IPv6 address without brackets
  std::uint16_t port = 0;
  // Of a request in the absolute form:
  std::string method = "";
  std::string path = "";     // "/simple/?a=b"
  std::string headers = "";  // a line each, without those that end at a proxy and without Host
  std::uint64_t body_bytes = 0;

  [[nodiscard]] std::string authority() const;  // "host:port", with the brackets that it needs
  // The same request for the server, or for a proxy before it that may want credentials (empty: none). Either
  // is asked to close the connection after its answer, so that each request is looked at.
  [[nodiscard]] std::string for_server() const;
  [[nodiscard]] std::string for_proxy(std::string_view authorization) const;
};

// `head`: up to and with its empty line. REQUEST_INVALID, with what to do instead.
[[nodiscard]] Result<ProxyRequest> parse_proxy_request(std::string_view head);

// The address of a proxy: "http://[USER:PASSWORD@]HOST[:PORT]".
struct ProxyAddress {
  std::string host;
  std::uint16_t port = 0;
  std::string authorization;  // the value of Proxy-Authorization; empty: none
};
// INVALID_ARGUMENT; it never holds the password.
[[nodiscard]] Result<ProxyAddress> parse_proxy_address(std::string_view url);

}  // namespace ez::environments
