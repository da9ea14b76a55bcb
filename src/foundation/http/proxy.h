// Which proxy a call goes through (docs/operate/deploy.md). Thread-safe.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"

namespace ez::http {

struct Proxy {
  std::string url{};       // without the login, so it may be shown; empty: the call goes directly
  std::string login{};     // USER:PASSWORD, percent-encoded; may be empty
  std::string variable{};  // that named it; may be empty

  [[nodiscard]] std::string shown() const {
    return variable.empty() ? url : url + " (set by " + variable + ")";
  }
};

// By HTTPS_PROXY or HTTP_PROXY, ALL_PROXY and NO_PROXY. This machine and link-local addresses are always
// called directly. A `chosen` proxy overrides all that; an empty one means none.
[[nodiscard]] Proxy proxy_for(const std::string& url, const std::optional<std::string>& chosen = {});

struct CalledHost {
  std::string name;  // in lower case, without brackets
  std::string port;
};
// As libcurl reads it, so that no URL means one host to a rule and another to the connection.
// INVALID_ARGUMENT.
[[nodiscard]] Result<CalledHost> called_host(const std::string& url);

// `list` has the syntax of NO_PROXY.
[[nodiscard]] bool is_exempt_from_proxy(const CalledHost& host, std::string_view list);

}  // namespace ez::http
