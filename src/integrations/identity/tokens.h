// Tokens: "ezk_3f9a0c71b2de_<256 random bits>". What stands before the second underscore is the id, which may
// be shown; of the whole only the SHA-256 is kept.
#pragma once

#include <string>
#include <string_view>

namespace ez::identity {

inline constexpr std::string_view kKeyPrefix = "ezk_";
inline constexpr std::string_view kSessionPrefix = "ezs_";  // also of a session's refresh tokens
inline constexpr std::string_view kClientPrefix = "ezm_";   // the same for the session of an MCP client
inline constexpr std::string_view kInvitationPrefix = "ezi_";

[[nodiscard]] std::string random_hex(std::size_t digits);  // at most 64
[[nodiscard]] std::string random_text();                   // 256 bits in base64url
[[nodiscard]] std::string new_token_id(std::string_view prefix);
[[nodiscard]] std::string new_token(const std::string& id);
// Empty when the text has not the form of a token.
[[nodiscard]] std::string_view token_id(std::string_view token);

}  // namespace ez::identity
