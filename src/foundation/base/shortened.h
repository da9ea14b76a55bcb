// Texts of any size and origin, made fit for a model or a person. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace ez {

// At most that many bytes: the head and the tail with a note of what was left out between them. Bytes that
// are no UTF-8 and control characters are replaced, so that it can stand in a request.
[[nodiscard]] std::string shortened(std::string_view text, std::size_t max_bytes);

}  // namespace ez
