// What a member knows of the caller whose request it passes on, and the leader cannot see: it travels in a
// header that the members' secret signs. Credentials are not in it; the leader checks those itself.
#pragma once

#include <string>

#include "http/request.h"
#include "security/tls/authority.h"

namespace ez::cluster {

inline constexpr char kCallerHeader[] = "Ez-Relayed-For";

struct Caller {
  std::string address;
  std::string certificate;  // that TLS has verified, in PEM; empty: none
  bool host_checked = false;
};

// For that request only.
[[nodiscard]] std::string sign_caller(const std::string& secret, const Caller& caller, http::Method method,
                                      std::string_view path);
// Puts the caller in the member's place, when the request has the header. `authority` may be null.
// Errors: REQUEST_INVALID.
[[nodiscard]] Status adopt_caller(const std::string& secret, const security::Authority* authority,
                                  http::Request& request);

}  // namespace ez::cluster
