// Keys as JSON (RFC 7517, 7518 section 6, 8037): RSA, EC and OKP. Thread-safe: no state.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/value.h"
#include "security/crypto/key.h"

namespace ez::security {

struct Jwk {
  Key key;
  std::string id{};         // "kid"
  std::string use{};        // "sig", "enc"; empty: either
  std::string algorithm{};  // "alg"; empty: any that fits the key
};

inline constexpr std::size_t kMaxKeysOfSet = 100;

// Private when it has "d". KEY_INVALID, also for a point that is not on its curve.
[[nodiscard]] Result<Jwk> parse_jwk(const Value& json);
// {"keys": […]}. Keys that cannot be used are left out. KEY_INVALID: no set, or more than kMaxKeysOfSet.
[[nodiscard]] Result<std::vector<Jwk>> parse_jwk_set(const Value& json);

[[nodiscard]] Value public_jwk(const Jwk& jwk);
[[nodiscard]] Value private_jwk(const Jwk& jwk);  // aborts on a public key
// RFC 7638 with SHA-256, in base64url: a good "kid".
[[nodiscard]] std::string jwk_thumbprint(const Key& key);

}  // namespace ez::security
