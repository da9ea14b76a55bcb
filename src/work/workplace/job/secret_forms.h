// The forms in which programs print a value. Pure.
#pragma once

#include <set>
#include <string>
#include <string_view>

namespace ez::agents {

inline constexpr std::size_t kMinMaskedBytes = 6;  // shorter texts turn up by chance

// As it is; in base64 and base64url, wherever it stands among other bytes; in hexadecimal digits; escaped for
// JSON (once and twice), URLs and the shell; and each long line of a value that has several.
[[nodiscard]] std::set<std::string> secret_forms(std::string_view value);

// `what` is not empty.
[[nodiscard]] std::string replace_all(std::string_view text, std::string_view what, std::string_view with);

}  // namespace ez::agents
