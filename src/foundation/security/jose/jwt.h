// Signed claims (RFC 7519, checked as RFC 8725 advises). Thread-safe: no state.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "security/jose/jws.h"

namespace ez::security {

struct JwtRules {
  std::string issuer{};    // "iss" has to be this; empty: it has to be absent
  std::string audience{};  // "aud" has to be or to hold this; empty: it has to be absent
  std::int64_t now_ms = 0;
  std::int64_t skew_ms = 60'000;
  std::vector<SignatureAlgorithm> algorithms{};  // as for verify_jws()
};

[[nodiscard]] Result<std::string> sign_jwt(const Value& claims, const Jwk& key, SignatureAlgorithm algorithm);

// The claims. "exp" is demanded; "nbf" and "iat" must not lie ahead. Errors: those of verify_jws();
// UNAUTHENTICATED, naming the claim.
[[nodiscard]] Result<Value> verify_jwt(std::string_view compact, std::span<const Jwk> keys,
                                       const JwtRules& rules);

// What a token claims, believed by nobody: to choose by "iss" whose keys verify it. SIGNATURE_INVALID.
[[nodiscard]] Result<Value> unverified_claims(std::string_view compact);

}  // namespace ez::security
