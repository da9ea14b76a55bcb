// Time-based one-time codes (RFC 6238) as every authenticator app makes them: SHA-1, six digits, 30 seconds.
// Over liboath. Seeds are in base32. Thread-safe.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace ez::identity {

[[nodiscard]] std::string new_totp_seed();
// The number of the 30 seconds that the code belongs to, when they are the present ones or next to them.
[[nodiscard]] std::optional<std::int64_t> totp_step(const std::string& seed, const std::string& code,
                                                    std::int64_t now_ms);

}  // namespace ez::identity
