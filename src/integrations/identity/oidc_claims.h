// What the claims of an OpenID provider mean here. Pure.
#pragma once

#include "identity/settings.h"

namespace ez::identity {

// A claim that is a text or a list of texts. "realm_access.roles" also leads into a map.
[[nodiscard]] std::vector<std::string> claim_texts(const Value& claims, std::string_view name);
[[nodiscard]] bool claim_has(const Value& claims, std::string_view name, std::string_view text);

// Without groups (oidc_groups.h). `user_info` may be null. Errors: SIGN_IN_FAILED without a usable "sub".
[[nodiscard]] Result<Profile> profile_of(const ProviderSettings& provider, const Value& id_token,
                                         const Value& user_info);
// When the person showed a second factor, by "acr" or "amr" and "auth_time"; 0: the ID token does not say.
[[nodiscard]] std::int64_t second_factor_time(const ProviderSettings& provider, const Value& claims,
                                              std::int64_t now_ms);

}  // namespace ez::identity
