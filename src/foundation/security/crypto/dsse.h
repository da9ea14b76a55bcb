// DSSE 1.0, the envelope of in-toto's statements, with Ed25519. Thread-safe: no state.
#pragma once

#include <string>
#include <string_view>

#include "base/value.h"
#include "security/crypto/key.h"

namespace ez::security {

inline constexpr std::string_view kInTotoPayloadType = "application/vnd.in-toto+json";

// The SHA-256 of the public key as a PEM file.
[[nodiscard]] std::string dsse_key_id(const Key& key);
// KEY_INVALID.
[[nodiscard]] Result<Value> sign_envelope(const Key& key, std::string_view type, std::string_view payload);
// The payload, when it is of that type and the key has signed it. SIGNATURE_INVALID.
[[nodiscard]] Result<std::string> open_envelope(const Key& key, std::string_view type, const Value& envelope);

}  // namespace ez::security
