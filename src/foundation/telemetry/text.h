// Valid UTF-8 for what leaves the process: label values and log lines.
#pragma once

#include <string>
#include <string_view>

namespace ez::telemetry {

// The text with every byte that is not part of well-formed UTF-8 replaced by U+FFFD.
[[nodiscard]] std::string utf8_clean(std::string_view text);

}  // namespace ez::telemetry
