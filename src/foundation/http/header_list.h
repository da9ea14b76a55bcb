// Header fields as a list of texts: for those who make, keep and forward them. A request or answer that is
// being read has http::Headers (message.h).
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace ez::http {

using HeaderList = std::vector<std::pair<std::string, std::string>>;

// The value of the first field of that name (ASCII, without case), or nothing. Valid as long as `headers`.
[[nodiscard]] std::optional<std::string_view> find_header(const HeaderList& headers, std::string_view name);

}  // namespace ez::http
