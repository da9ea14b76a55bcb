// A sealed input: the value of a run's input, signed by its submitter (JWT) and then encrypted for a worker
// (JWE). To the server it is a text like any other. docs/security/secrets.md has the format.
//
// Thread-safe: no state.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "security/jose/jwk.h"

namespace ez::security {

inline constexpr std::string_view kSealedInputPrefix = "ez-sealed:";
inline constexpr std::size_t kMaxSealedValueBytes = 32 * 1024;
inline constexpr std::int64_t kMaxSealedLifeMs = 30LL * 24 * 3'600'000;

// The one place where it opens.
struct InputPlace {
  std::string name_space;
  std::string workflow;
  std::int64_t version = 0;
  std::string input;
};

struct OpenedInput {
  std::string value;
  std::string id;      // chosen by the signer, once
  std::string signer;  // the thumbprint of its key
};

// A file with a JWK or PEM; without a "kid" its thumbprint is its id. KEY_INVALID, IO_FAILED.
[[nodiscard]] Result<Jwk> read_key_file(const std::string& path);

// KEY_INVALID, INPUT_INVALID.
[[nodiscard]] Result<std::string> seal_input(std::string_view value, const InputPlace& place,
                                             std::int64_t expires_ms, const Jwk& signer, const Jwk& worker);
// `sealed` begins with the prefix. KEY_UNKNOWN: it is for another worker. Otherwise SEALED_INPUT_REFUSED.
[[nodiscard]] Result<OpenedInput> open_input(std::string_view sealed, const InputPlace& place,
                                             std::int64_t now_ms, std::span<const Jwk> signers,
                                             std::span<const Jwk> own_keys);

}  // namespace ez::security
