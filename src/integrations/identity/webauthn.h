// The checks of a relying party (Web Authentication, sections 7.1 and 7.2), over libfido2. The user has to be
// verified; attestation is not asked for. Thread-safe. Errors: SIGN_IN_FAILED.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"
#include "identity/records.h"

namespace ez::identity {

inline constexpr int kPasskeyAlgorithms[] = {-7, -8, -257};  // ES256, EdDSA, RS256

// What the browser got from the authenticator.
struct PasskeyAnswer {
  std::string id;  // base64url; the others are bytes
  std::string client_data;
  std::string authenticator_data;
  std::string signature;  // empty for a new passkey
};

// The challenge that was answered, when the ceremony is of that type and took place at that origin.
[[nodiscard]] Result<std::string> answered_challenge(const PasskeyAnswer& answer, std::string_view type,
                                                     const std::string& origin);
[[nodiscard]] Result<Passkey> read_new_passkey(const PasskeyAnswer& answer, const std::string& origin);
// Moves the passkey's counter on.
[[nodiscard]] Status verify_assertion(const PasskeyAnswer& answer, Passkey& passkey);

}  // namespace ez::identity
