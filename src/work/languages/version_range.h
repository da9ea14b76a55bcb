// Ranges of versions, as npm, PEP 440 and Poetry write them. Only the leading numbers of a version count.
// Pure.
#pragma once

#include <optional>
#include <string_view>

namespace ez::languages {

// Nullopt: that is no range, but an address or a tag.
[[nodiscard]] std::optional<bool> is_in_range(std::string_view version, std::string_view range);

}  // namespace ez::languages
