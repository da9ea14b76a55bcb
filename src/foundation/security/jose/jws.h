// Signed messages in the compact form of RFC 7515. Thread-safe: no state.
//
// Keys come from the caller alone. "kid" is only compared with their ids; a header that brings a key or says
// where one is ("jwk", "jku", "x5u") or that demands an extension ("crit") is refused.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "security/jose/jwk.h"

namespace ez::security {

[[nodiscard]] std::string_view algorithm_name(SignatureAlgorithm algorithm);
[[nodiscard]] std::optional<SignatureAlgorithm> find_signature_algorithm(std::string_view name);

struct Jws {
  Value header;
  std::string payload;
  std::size_t signer = 0;  // index among the keys that were given
};

// `header`: members besides "alg" and "kid". KEY_INVALID.
[[nodiscard]] Result<std::string> sign_jws(std::string_view payload, const Jwk& key,
                                           SignatureAlgorithm algorithm, Value header = {});

// `allowed` empty: every algorithm that fits its key. Errors: KEY_UNKNOWN (none of the keys has that "kid":
// the signer may have new ones), SIGNATURE_INVALID (everything else).
[[nodiscard]] Result<Jws> verify_jws(std::string_view compact, std::span<const Jwk> keys,
                                     std::span<const SignatureAlgorithm> allowed = {});

}  // namespace ez::security
