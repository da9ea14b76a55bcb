// The screenshots that a proof names by their SHA-256: compared with the bytes that a server or a folder has.
#pragma once

#include <string>

#include "cli/api_port.h"

namespace ez::cli {

// Of the predicate's `acceptance`.
[[nodiscard]] std::size_t count_proven_pictures(const Value& predicate);

// With a `folder` they are also written there. PROOF_INVALID when one is missing or has other bytes, and the
// errors of the server and of files.
[[nodiscard]] Status verify_pictures_at(Api& api, const Value& predicate, const std::string& folder);
// Under the names that the former gives them. PROOF_INVALID.
[[nodiscard]] Status verify_pictures_in(const std::string& folder, const Value& predicate);

}  // namespace ez::cli
