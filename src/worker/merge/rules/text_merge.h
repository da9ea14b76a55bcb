// A three-way merge of one text file by rules that go beyond git's (docs/workflows/conflicts.md). Pure,
// deterministic and bounded.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

namespace ez::agents::rules {

struct TextMerge {
  std::string text;               // where no rule applies, it has both sides whole, ours first
  bool joined_additions = false;  // both sides add lines at one place
  bool merged_tokens = false;     // both sides change one line
  // Where no rule applies, or what is wrong with the result. Empty: it may be checked and taken.
  std::vector<std::string> problems = {};
};

// `texts`: base, ours, theirs. `has_base`: false when both sides created the file. Line ends, a byte order
// mark and a missing last line end are merged apart from the lines.
[[nodiscard]] TextMerge merge_text(std::string_view path, const std::array<std::string_view, 3>& texts,
                                   bool has_base);

}  // namespace ez::agents::rules
