#include "base/columns.h"

#include "base/formatted.h"

namespace ez {

std::size_t columns_of(std::string_view text) {
  // No character takes more columns than bytes, so the blanks that fill it to its size give the difference.
  return 2 * text.size() - padded(text, text.size()).size();
}

std::string_view first_columns(std::string_view text, std::size_t width) {
  return width >= text.size() ? text : text.substr(0, formatted("{:.{}}", text, width).size());
}

std::string fitted(std::string_view text, std::size_t width) {
  if (first_columns(text, width).size() == text.size()) return std::string(text);
  return width == 0 ? "" : std::string(first_columns(text, width - 1)) + "…";
}

std::string padded(std::string_view text, std::size_t width) { return formatted("{:<{}}", text, width); }

}  // namespace ez
