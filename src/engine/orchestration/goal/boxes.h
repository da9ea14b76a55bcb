// The boxes of a Markdown task list: "- [ ] text", with any list marker or none, also in a heading. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ez::orchestration::goals {

struct BoxLine {
  std::string_view mark;  // between the brackets
  std::string_view text;  // behind the box, without blanks around it
  bool ticked = false;    // "[-]" and "[~]", which mean begun and queued, are not
};
// Nullopt: the line has no box.
[[nodiscard]] std::optional<BoxLine> box_of(std::string_view line);

// What a box is known by: the start of its text, as valid UTF-8.
[[nodiscard]] std::string box_name(std::string_view text);

struct Box {
  std::int64_t line = 0;  // from 1; lines may have been added since
  std::string text;
  bool ticked = false;
};
[[nodiscard]] std::vector<Box> boxes_in(std::string_view text);
// Each box is the one with its text that is nearest to its line. No other byte changes.
[[nodiscard]] std::string with_boxes(std::string_view text, const std::vector<Box>& boxes);

}  // namespace ez::orchestration::goals
