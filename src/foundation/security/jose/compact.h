// The compact form that signed and encrypted messages share, and the choice of their keys. No state.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "security/jose/jwk.h"

namespace ez::security {

inline constexpr std::size_t kJwsParts = 3;
inline constexpr std::size_t kJweParts = 5;

// Nothing in it has been verified.
struct CompactMessage {
  Value header;
  std::vector<std::string> parts;  // decoded; the first is the header
};

// Errors: `refusal`, for another form and for a header that ez does not follow (jws.h).
[[nodiscard]] Result<CompactMessage> split_compact(std::string_view text, std::size_t parts, Code refusal);

// Indexes of the keys that the header may mean and that are meant for `use` and its "alg". KEY_UNKNOWN.
[[nodiscard]] Result<std::vector<std::size_t>> candidate_keys(const Value& header, std::span<const Jwk> keys,
                                                              std::string_view use);

}  // namespace ez::security
