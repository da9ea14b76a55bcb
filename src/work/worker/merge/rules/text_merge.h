// A three-way merge of one text file by rules that go beyond git's (docs/workflows/merge-queue.md). Pure,
// deterministic and bounded.
#pragma once

#include <array>
#include <string>
#include <string_view>

namespace ez::agents::rules {

struct TextMerge {
  std::string text;               // with a problem, it is only a proposal for a person
  bool joined_additions = false;  // somewhere it has both sides whole, ours first
  // Where no rule applies, or what verify_merge.h finds. Empty: it may be checked and taken.
  std::string problem = "";
};

// `texts`: base, ours, theirs, which git could not merge. Line ends, a byte order mark and a missing last
// line end are merged apart from the lines. `is_design`: each line stands by itself, so edits of different
// lines are all taken, however close they are.
[[nodiscard]] TextMerge merge_text(std::string_view path, const std::array<std::string_view, 3>& texts,
                                   bool is_design = false);

}  // namespace ez::agents::rules
