// The boxes of a Markdown task list: "- [ ] text", with any list marker. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ez::orchestration::goals {

struct BoxLine {
  std::size_t mark = 0;   // where the character between the brackets stands
  std::string_view text;  // behind the box, without blanks around it
};
// Nullopt: the line has no box.
[[nodiscard]] std::optional<BoxLine> box_of(std::string_view line);

struct Box {
  std::int64_t line = 0;  // from 1; lines may have been added since
  std::string text;
  bool ticked = false;
};
// Each box is the one with its text that is nearest to its line. No other byte changes.
[[nodiscard]] std::string with_boxes(std::string text, const std::vector<Box>& boxes);

}  // namespace ez::orchestration::goals
