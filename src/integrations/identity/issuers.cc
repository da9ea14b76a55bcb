#include "identity/issuers.h"

#include <algorithm>

namespace ez::identity {
namespace {

std::string_view bare_issuer(std::string_view issuer) {
  if (issuer.ends_with('/')) issuer.remove_suffix(1);
  return issuer;
}

// What precedes the tenant; empty unless the issuer is multi-tenant.
std::string_view tenants_base(std::string_view issuer) {
  issuer = bare_issuer(issuer);
  for (const std::string_view end : {"/common/v2.0", "/organizations/v2.0", "/{tenantid}/v2.0"}) {
    if (issuer.ends_with(end)) return issuer.substr(0, issuer.size() - end.size());
  }
  return {};
}

}  // namespace

bool same_issuer(std::string_view one, std::string_view other) {
  return bare_issuer(one) == bare_issuer(other);
}

bool is_multi_tenant(std::string_view issuer) { return !tenants_base(issuer).empty(); }

std::string issuer_of_tenant(std::string_view issuer, std::string_view tenant) {
  if (!is_multi_tenant(issuer)) return std::string(issuer);
  return std::string(tenants_base(issuer)).append("/").append(tenant).append("/v2.0");
}

bool is_tenant_id(std::string_view text) {
  constexpr std::string_view kShape = "00000000-0000-0000-0000-000000000000";
  return std::ranges::equal(text, kShape, [](char c, char shape) {
    return shape == '-' ? c == '-' : (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f');
  });
}

}  // namespace ez::identity
