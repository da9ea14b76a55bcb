// What those who sign and those who read the proof of a run agree on; docs/formats/proof.md has its fields.
#pragma once

#include <cstddef>
#include <string_view>

namespace ez::protocol {

inline constexpr std::string_view kStatementType = "https://in-toto.io/Statement/v1";
inline constexpr std::string_view kProofPredicateType = "urn:ez-aigent:proof:v1";
inline constexpr std::string_view kProofKeyFile = "proof.key";  // in the data directory
inline constexpr std::size_t kMaxStatementBytes = 5 << 20;

}  // namespace ez::protocol
