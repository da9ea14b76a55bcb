// Issuer URLs of OpenID providers, as people write them and as Entra ID has one for each tenant. Pure.
#pragma once

#include <string>
#include <string_view>

namespace ez::identity {

// What Entra ID's metadata and signing keys have in place of a tenant's id.
inline constexpr std::string_view kAnyTenant = "{tenantid}";

// Ignores a trailing slash. For settings only: a token has to name the published issuer exactly.
[[nodiscard]] bool same_issuer(std::string_view one, std::string_view other);

// Whether it ends in /common/v2.0, /organizations/v2.0 or /{tenantid}/v2.0.
[[nodiscard]] bool is_multi_tenant(std::string_view issuer);
// Any other issuer is returned unchanged.
[[nodiscard]] std::string issuer_of_tenant(std::string_view issuer, std::string_view tenant);
// A GUID in lower case.
[[nodiscard]] bool is_tenant_id(std::string_view text);

}  // namespace ez::identity
