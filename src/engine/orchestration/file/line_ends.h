// Scripts with the line ends of Windows or of old Macs. YAML converts those of its file, but an escaped \r in
// JSON or in double quotes reaches the shell, which takes it for a part of the line's last word. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace ez::orchestration {

// The script with LF as its line ends. Nothing when it has no CR, or when each of them stands inside quotes
// or a here-document, where it may be meant as data.
[[nodiscard]] std::optional<std::string> with_unix_line_ends(std::string_view script);

}  // namespace ez::orchestration
