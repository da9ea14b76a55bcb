#include "base/columns.h"

#include "base/formatted.h"

namespace ez {
namespace {

// Terminals give the vowel AM of Thai and Lao a column of its own, and std::format none. AA has one in both.
std::string as_measured(std::string_view text) {
  std::string measured(text);
  for (const std::string_view am : {"\u0e33", "\u0eb3"}) {
    for (std::size_t at = text.find(am); at != text.npos; at = text.find(am, at + am.size()))
      --measured[at + am.size() - 1];
  }
  return measured;
}

std::size_t bytes_in_columns(std::string_view text, std::size_t width) {
  return formatted("{:.{}}", text, width).size();
}

}  // namespace

std::size_t columns_of(std::string_view text) {
  // No character takes more columns than bytes, so the blanks that fill it to its size give the difference.
  return 2 * text.size() - padded(text, text.size()).size();
}

std::string_view first_columns(std::string_view text, std::size_t width) {
  if (width >= text.size()) return text;
  const std::string_view at_most = text.substr(0, bytes_in_columns(text, width));  // the rest is not copied
  return text.substr(0, bytes_in_columns(as_measured(at_most), width));
}

std::string fitted(std::string_view text, std::size_t width) {
  if (first_columns(text, width).size() == text.size()) return std::string(text);
  return width == 0 ? "" : std::string(first_columns(text, width - 1)) + "…";
}

std::string padded(std::string_view text, std::size_t width) {
  return formatted("{:<{}}", as_measured(text), width).replace(0, text.size(), text);
}

}  // namespace ez
