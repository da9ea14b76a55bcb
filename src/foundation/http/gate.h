// Gate: the one place where it is decided whether a request may pass. Nobody else reads the Authorization
// header.
//
// In this order: is it addressed to us (Host, against DNS rebinding), does it come from a page of ours
// (Origin), who is it (bearer token; for calls of models also x-api-key), may they (permission in the
// namespace of the request). A handler that learns only from the object that another namespace is concerned
// asks the Authorizer again. Every refusal goes to the audit.
//
// A request that stays open (an upload, a long poll, a stream, a download) has to pass again and again.
//
// Immutable and thread-safe. The Authenticator is shared with whoever changes its tokens.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "http/request.h"
#include "security/authenticator.h"
#include "security/authorizer.h"

namespace ez::security {
class Authority;
}

namespace ez::http {

class Limiter;
struct Route;

struct GateOptions {
  // Names, without port, that clients may use for this server besides the loopback ones (localhost,
  // *.localhost, 127.0.0.0/8, ::1). Compared without case.
  std::vector<std::string> hosts;
  // Sites whose pages may call us: "https://console.example". The server's own origin always may.
  std::vector<std::string> origins;
  std::shared_ptr<const security::Authorizer> authorizer = nullptr;  // null: the built-in roles, no audit
  std::shared_ptr<Limiter> limiter{};                                // of requests; null: none
};

// What is kept of an open request, to ask about it again.
struct Admission {
  std::shared_ptr<const security::Principal> principal;  // null: there is nothing to ask
  const Route* route = nullptr;
  Method method = Method::kOther;
  std::string token;  // empty: it came with a certificate
  std::string path, name_space, address, request_id;
};

// Who the credential of an admission stands for now. `authority` may be null. Errors: UNAUTHENTICATED.
[[nodiscard]] Result<std::shared_ptr<const security::Principal>> authenticate_again(
    const Admission& admission, const security::Authenticator& authenticator,
    const security::Authority* authority);

class Gate {
 public:
  Gate(std::shared_ptr<const security::Authenticator> authenticator, GateOptions options);

  // Sets request.principal. Errors: REQUEST_INVALID (no Host or several), HOST_REFUSED, ORIGIN_REFUSED,
  // UNAUTHENTICATED, those of the Authorizer. `authority`: of a target in absolute form, else empty.
  [[nodiscard]] Status admit(Request& request, const Route& route, std::string_view authority) const;
  // Of a request that admit() has let in with a principal.
  static void remember(const Request& request, Admission& admission);
  // Whether its credential and its permission still hold. `authority` may be null. Errors: UNAUTHENTICATED,
  // PERMISSION_DENIED.
  [[nodiscard]] Status readmit(const Admission& admission, const security::Authority* authority) const;
  // admit() for a request that the server makes to itself for the MCP client of an open request.
  [[nodiscard]] Status admit_inner(Request& request, const Admission& outer, std::string_view client,
                                   const security::Authority* authority) const;

 private:
  [[nodiscard]] Status authorize(const Request& request, const Route& route) const;
  [[nodiscard]] Status check_again(const Admission& admission, const security::Authority* authority) const;
  [[nodiscard]] Status identify(Request& request, const Route& route, std::string_view authority) const;
  [[nodiscard]] Status check_host(std::string_view authority) const;
  [[nodiscard]] Status check_origin(const Request& request, std::string_view authority) const;

  std::shared_ptr<const security::Authenticator> authenticator_;
  GateOptions options_;
};

// "host:port" or "[v6]:port" without the port and the brackets; empty when it is malformed.
[[nodiscard]] std::string_view host_of(std::string_view authority);
[[nodiscard]] bool is_loopback_name(std::string_view host);
// A program with a token that names the server by an IP address, as service discovery does. DNS rebinding
// needs a name, so that host need not be listed.
[[nodiscard]] bool calls_by_address(std::string_view host, const Headers& headers);

}  // namespace ez::http
