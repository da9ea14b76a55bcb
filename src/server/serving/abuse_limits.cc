#include "serving/abuse_limits.h"

#include <algorithm>

#include "config/repository_source.h"
#include "environments/address.h"
#include "environments/host_name.h"
#include "http/message.h"

namespace ez::serving {
namespace {

constexpr std::int64_t kHighestCallerLimit = 1'000'000;

Result<http::AddressGuard> read_outbound(security::Section section, bool shared) {
  const bool allow_internal = section.flag("allow_internal").value_or(!shared);
  const bool trust_proxy = section.flag("trust_proxy").value_or(true);
  const std::vector<std::string> allowed = section.texts("allow");
  for (const std::string& host : allowed) {
    if (host.find_first_of("/:*[ ") != std::string::npos && environments::read_address(host).empty())
      section.fail("allow",
                   "takes names and addresses of hosts, without scheme, port or pattern: not " + host);
  }
  EZ_TRY(section.done());
  return http::AddressGuard([=](std::string_view host, const sockaddr& address) -> Status {
    const bool is_resolved = address.sa_family != AF_UNSPEC;
    const std::string_view kind =
        is_resolved ? environments::internal_kind_here(address) : environments::internal_kind_of_name(host);
    if (kind.empty() && (is_resolved || trust_proxy)) return {};
    const std::string refusal =
        std::string(host) + (kind.empty() ? " can be resolved only by the proxy"
                                          : " leads to an internal address (" + std::string(kind) + ")");
    if (kind == "metadata")
      return Error(Code::AddressRefused, refusal, "No workflow may call the metadata service of a cloud.");
    if (allow_internal && kind != "link-local") return {};
    if (std::any_of(allowed.begin(), allowed.end(),
                    [host](const std::string& each) { return http::same_name(each, host); }))
      return {};
    return Error(Code::AddressRefused, refusal + " and is not under `outbound.allow` of security.yaml");
  });
}

}  // namespace

Result<AbuseLimits> read_abuse_limits(const security::SecurityFile& file, bool shared) {
  AbuseLimits limits;
  security::Section section = file.section("limits");
  const auto read = [&section](std::string_view key, std::int64_t& limit) {
    limit = section.number(key, 0, kHighestCallerLimit).value_or(limit);
  };
  read("requests_per_principal", limits.callers.requests_per_principal);
  read("requests_per_address", limits.callers.requests_per_address);
  read("connections_per_address", limits.callers.connections_per_address);
  if (section.has("exempt")) limits.callers.exempt = section.texts("exempt");
  limits.repository_roots = section.texts("repositories");
  if (section.has("repositories") && limits.repository_roots.empty())
    section.fail("repositories", "names no folder; leave it out to allow all");
  for (const std::string& root : limits.repository_roots) {
    if (!config::parse_repository_source(root).ok())
      section.fail("repositories", "takes absolute paths and addresses: not " + root);
  }
  EZ_TRY(section.done());
  EZ_ASSIGN(limits.outbound, read_outbound(file.section("outbound"), shared));
  return limits;
}

}  // namespace ez::serving
