#include "http/gate.h"

#include <arpa/inet.h>

#include <algorithm>

#include "base/check.h"
#include "http/limiter.h"
#include "http/router.h"
#include "http/session_cookie.h"
#include "security/calling_agent.h"
#include "security/tls/authority.h"

namespace ez::http {
namespace {

std::string in_quotes(std::string_view text) { return "'" + std::string(text.substr(0, 128)) + "'"; }

bool is_digits(std::string_view text) {
  return text.find_first_not_of("0123456789") == std::string_view::npos;
}

// Clients of models send their key as x-api-key (Anthropic's way) or as a bearer token.
Result<std::string_view> credential(const Request& request, const Route& route) {
  if (route.permission == security::Permission::kModelCall) {
    if (request.headers.count("x-api-key") > 1) {
      return Error(Code::Unauthenticated, "the request carries several x-api-key headers");
    }
    if (const auto key = request.headers.find("x-api-key")) return trimmed(*key);
    if (request.headers.count("x-goog-api-key") > 1)
      return Error(Code::Unauthenticated, "the request carries several x-goog-api-key headers");
    if (const auto key = request.headers.find("x-goog-api-key")) return trimmed(*key);
  }
  const auto header = request.headers.find("authorization");
  if (!header) {
    if (const auto session = session_of_cookie(request.headers, request.prefix)) return *session;
    return Error(Code::Unauthenticated,
                 std::string("the request carries no Authorization header") +
                     (request.secure ? ", and no certificate that is still valid" : ""));
  }
  if (request.headers.count("authorization") != 1) {
    return Error(Code::Unauthenticated, "the request carries several Authorization headers");
  }
  const std::size_t space = header->find(' ');
  if (space == std::string_view::npos || !same_name(header->substr(0, space), "bearer")) {
    return Error(Code::Unauthenticated, "the Authorization header is not a bearer token");
  }
  return trimmed(header->substr(space));
}

}  // namespace

std::string_view host_of(std::string_view authority) {
  if (authority.starts_with('[')) {
    const std::size_t close = authority.find(']');
    if (close == std::string_view::npos) return {};
    const std::string_view rest = authority.substr(close + 1);
    if (!rest.empty() && (rest.front() != ':' || !is_digits(rest.substr(1)))) return {};
    return authority.substr(1, close - 1);
  }
  const std::size_t colon = authority.find(':');
  if (colon != std::string_view::npos && !is_digits(authority.substr(colon + 1))) return {};
  return authority.substr(0, colon);
}

bool is_loopback_name(std::string_view host) {
  constexpr std::string_view kSuffix = ".localhost";  // RFC 6761 section 6.3: always loopback
  if (host == "127.0.0.1" || host == "::1" || same_name(host, "localhost")) return true;
  if (host.size() > kSuffix.size() && same_name(host.substr(host.size() - kSuffix.size()), kSuffix))
    return true;
  in_addr address{};
  if (::inet_pton(AF_INET, std::string(host).c_str(), &address) != 1) return false;
  return (ntohl(address.s_addr) >> 24) == 127;
}

bool calls_by_address(std::string_view host, const Headers& headers) {
  in6_addr address{};
  const int family = host.find(':') == std::string_view::npos ? AF_INET : AF_INET6;
  return headers.find("authorization") && ::inet_pton(family, std::string(host).c_str(), &address) == 1;
}

Gate::Gate(std::shared_ptr<const security::Authenticator> authenticator, GateOptions options)
    : authenticator_(std::move(authenticator)), options_(std::move(options)) {
  EZ_CHECK(authenticator_ != nullptr, "a gate without an authenticator");
  if (!options_.authorizer) options_.authorizer = security::default_authorizer();
}

Status Gate::check_host(std::string_view authority) const {
  const std::string_view host = host_of(authority);
  if (is_loopback_name(host)) return {};
  for (const std::string& name : options_.hosts) {
    if (same_name(name, host)) return {};
  }
  return Error(Code::HostRefused,
               "the request is addressed to " + in_quotes(authority) + ", which is no name of this server");
}

Status Gate::check_origin(const Request& request, std::string_view authority) const {
  const auto origin = request.headers.find("origin");
  if (!origin) return {};
  if (request.headers.count("origin") == 1) {
    // Same origin: the page came from the address that it now calls, and that address was just found to be
    // ours.
    const std::size_t scheme = origin->find("://");
    if (scheme != std::string_view::npos && same_name(origin->substr(scheme + 3), authority)) return {};
    for (const std::string& allowed : options_.origins) {
      if (same_name(allowed, *origin)) return {};
    }
  }
  return Error(Code::OriginRefused, "pages of " + in_quotes(*origin) + " may not call this server");
}

Status Gate::identify(Request& request, const Route& route, std::string_view authority) const {
  const std::size_t hosts = request.headers.count("host");
  if (hosts > 1) return Error(Code::RequestInvalid, "the request has several Host headers");
  if (!route.permission && !route.guarded) return {};
  if (authority.empty()) {
    if (hosts == 0) return Error(Code::RequestInvalid, "the request has no Host header");
    authority = *request.headers.find("host");
  }
  if (!request.host_checked) {
    Status listed = check_host(authority);
    if (!listed.ok() && !calls_by_address(host_of(authority), request.headers)) return listed;
  }
  EZ_TRY(check_origin(request, authority));
  if (!route.permission) return {};
  const Result<std::string_view> token = credential(request, route);
  if (!token.ok() && request.certified && request.headers.count("authorization") == 0) {
    request.principal = request.certified;
    return {};
  }
  if (!token.ok()) return token.error();
  EZ_ASSIGN(request.principal, authenticator_->authenticate(*token));
  if (request.principal->client.empty() || route.pattern == security::kMcpPath) return {};
  return Error(Code::Unauthenticated, "the token of an MCP client is valid only at /mcp",
               "Use an API key, or sign in with `ez login`.");
}

Status Gate::admit(Request& request, const Route& route, std::string_view authority) const {
  Status known = identify(request, route, authority);
  // Before anything is recorded, so that a flood does not fill the audit's disk.
  if (Limiter* limiter = options_.limiter.get()) {
    EZ_TRY(request.principal ? limiter->admit_principal(request.principal->id, request.peer_address)
                             : limiter->admit_stranger(request.peer_address, !known.ok()));
  }
  if (!known.ok()) {
    (void)options_.authorizer->audit().record({.action = "request.authenticate",
                                               .resource = request.path,
                                               .allowed = false,
                                               .reason = known.error().message(),
                                               .address = request.peer_address,
                                               .request_id = request.id});
    return known;
  }
  if (const auto client = request.headers.find("x-ez-mcp-client"); client && request.principal)
    request.principal = security::with_client(request.principal, percent_decode(*client, false).value_or(""));
  return authorize(request, route);
}

Status Gate::admit_inner(Request& request, const Admission& outer, std::string_view client,
                         const security::Authority* authority) const {
  if (!request.route->permission) return Error(Code::PermissionDenied, "this route is not for MCP clients");
  EZ_ASSIGN(const auto now, authenticate_again(outer, *authenticator_, authority));
  request.principal = client.empty() ? now : security::with_client(now, client);
  return authorize(request, *request.route);
}

Status Gate::authorize(const Request& request, const Route& route) const {
  if (!route.permission) return {};
  // Rules and the audit see one spelling of a path.
  const std::string path = percent_decode(request.path, false).value_or("");
  return options_.authorizer->authorize({.principal = *request.principal,
                                         .permission = *route.permission,
                                         .name_space = request.name_space(),
                                         .method = method_name(request.method),
                                         .path = path,
                                         .address = request.peer_address,
                                         .request_id = request.id,
                                         .provisional = route.asks_again});
}

void Gate::remember(const Request& request, Admission& admission) {
  admission.principal = request.principal;
  admission.route = request.route;
  admission.method = request.method;
  const Result<std::string_view> token = credential(request, *request.route);
  admission.token = token.ok() ? *token : std::string_view();
  admission.path = request.path;
  admission.name_space = request.name_space();
  admission.address = request.peer_address;
  admission.request_id = request.id;
}

Result<std::shared_ptr<const security::Principal>> authenticate_again(
    const Admission& admission, const security::Authenticator& authenticator,
    const security::Authority* authority) {
  if (!admission.token.empty()) return authenticator.authenticate(admission.token);
  if (authority == nullptr || !authority->is_revoked(*admission.principal)) return admission.principal;
  return Error(Code::Unauthenticated, "the certificate of " + admission.principal->name + " was revoked",
               "Join with a new token of `ez tls invite NAME`.");
}

Status Gate::check_again(const Admission& admission, const security::Authority* authority) const {
  const security::Principal& before = *admission.principal;
  EZ_ASSIGN(const auto now, authenticate_again(admission, *authenticator_, authority));
  const std::string path = percent_decode(admission.path, false).value_or("");
  const security::Decision decision =
      options_.authorizer->decide({.principal = *now,
                                   .permission = *admission.route->permission,
                                   .name_space = admission.name_space,
                                   .method = method_name(admission.method),
                                   .path = path,
                                   .address = admission.address,
                                   .request_id = admission.request_id,
                                   .provisional = admission.route->asks_again});
  // A second factor has to be fresh when a request begins.
  if (!decision.allowed && !decision.needs_second_factor)
    return Error(Code::PermissionDenied, decision.reason);
  // The handler of a read chooses what to show by the roles and groups with which it began.
  const auto is_held = [&now](const security::Grant& grant) {
    return std::ranges::count(now->roles, grant) > 0;
  };
  if (admission.method != Method::kGet ||
      (std::ranges::all_of(before.roles, is_held) && std::ranges::is_permutation(before.groups, now->groups)))
    return {};
  return Error(Code::PermissionDenied, "the roles or groups of " + before.id + " have changed", "Ask again.");
}

Status Gate::readmit(const Admission& admission, const security::Authority* authority) const {
  Status holds = check_again(admission, authority);
  if (!holds.ok()) {
    (void)options_.authorizer->audit().record({.principal = admission.principal->id,
                                               .action = "request.end",
                                               .resource = admission.path,
                                               .allowed = false,
                                               .reason = holds.error().message(),
                                               .address = admission.address,
                                               .request_id = admission.request_id});
  }
  return holds;
}

}  // namespace ez::http
