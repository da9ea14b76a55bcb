// The lines in which two texts differ, found in linear time and so not always the fewest. Pure.
#pragma once

#include <string_view>
#include <vector>

namespace ez::languages {

struct LineEdit {
  std::size_t line = 0;      // in the later text, from 0
  std::string_view removed;  // a part of the earlier text
  std::string_view added;    // a part of the later one, also if it is empty
};

// In the order of the texts.
[[nodiscard]] std::vector<LineEdit> line_edits(std::string_view earlier, std::string_view later);

}  // namespace ez::languages
