// Plain text for pages and for chats. Pure.
#pragma once

#include <string>
#include <string_view>

namespace ez::http {

// For the content of an element, not for an attribute.
[[nodiscard]] std::string escape_markup(std::string_view text);
// For an attribute in double quotes, or an element. Control characters that XML forbids become blanks.
[[nodiscard]] std::string escape_attribute(std::string_view text);
// The body for an incoming webhook of Slack and its kin. The text can neither mention a channel nor hide a
// link.
[[nodiscard]] std::string slack_message(std::string_view text);

}  // namespace ez::http
