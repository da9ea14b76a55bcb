// The cookie that holds the session of a browser.
//
// It counts only together with the header X-Ez-Console, whose value is the origin of the page. A form or a
// link of another site cannot send a header, and a script of one may not: that is the defence against forged
// requests, besides SameSite and the gate's check of Origin.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "http/message.h"

namespace ez::http {

inline constexpr std::string_view kConsoleHeader = "x-ez-console";

// Nothing without that header, and when the cookie comes twice: a neighbouring site has planted one then.
[[nodiscard]] std::optional<std::string_view> session_of_cookie(const Headers& headers,
                                                                std::string_view prefix);
// The value of Set-Cookie; a lifetime of 0 removes the cookie.
[[nodiscard]] std::string session_cookie(std::string_view origin, std::string_view token,
                                         std::int64_t lifetime_s, std::string_view prefix = {});

}  // namespace ez::http
