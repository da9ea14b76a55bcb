// Encrypted messages in the compact form of RFC 7516: A256GCM, under RSA-OAEP-256 for RSA keys and ECDH-ES
// for X25519 and the P curves. RSA-OAEP and A128GCM are read too; other algorithms and compression are
// refused. Thread-safe: no state.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "security/jose/jwk.h"

namespace ez::security {

struct Jwe {
  Value header;
  std::string plaintext;
};

// `header`: members besides "alg", "enc", "kid" and "epk". KEY_INVALID: a key for signatures.
[[nodiscard]] Result<std::string> encrypt_jwe(std::string_view plaintext, const Jwk& recipient,
                                              Value header = {});
// Errors: KEY_UNKNOWN (none of the keys has that "kid"), DECRYPTION_FAILED (everything else).
[[nodiscard]] Result<Jwe> decrypt_jwe(std::string_view compact, std::span<const Jwk> keys);

}  // namespace ez::security
