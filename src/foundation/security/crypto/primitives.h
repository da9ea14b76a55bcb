// Random bytes, digests and AES-GCM, over OpenSSL. Strings are raw bytes. Thread-safe: no state.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"

namespace ez::security {

inline constexpr std::size_t kAesKeyBytes = 32;
inline constexpr std::size_t kGcmNonceBytes = 12;
inline constexpr std::size_t kGcmTagBytes = 16;

[[nodiscard]] std::string random_bytes(std::size_t count);
[[nodiscard]] std::string sha256(std::string_view bytes);
[[nodiscard]] std::string hmac_sha256(std::string_view key, std::string_view bytes);

// AES-256-GCM: the ciphertext, then the tag. A nonce must never come twice under one key: Keyring sees to
// that. Aborts on a key or nonce of another size.
[[nodiscard]] std::string aes_gcm_encrypt(std::string_view key, std::string_view nonce,
                                          std::string_view plain, std::string_view associated);
// Takes keys of 128 bits too. DECRYPTION_FAILED, also for wrong sizes.
[[nodiscard]] Result<std::string> aes_gcm_decrypt(std::string_view key, std::string_view nonce,
                                                  std::string_view sealed, std::string_view associated);

}  // namespace ez::security
