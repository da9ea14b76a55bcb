// std::format, with its formatting code compiled once: a direct call adds seconds to each unit.
#pragma once

#include <format>
#include <string>
#include <string_view>

namespace ez {

[[nodiscard]] std::string formatted_arguments(std::string_view format, std::format_args arguments);

template <typename... Parts>
[[nodiscard]] std::string formatted(std::format_string<const Parts&...> format, const Parts&... parts) {
  return formatted_arguments(format.get(), std::make_format_args(parts...));
}

}  // namespace ez
