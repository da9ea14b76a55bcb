// Words and files of other tools: what somebody means who writes `needs`, `if` or `steps`, and whose file it
// is that has no meaning here at all. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "config/source_tree.h"

namespace ez::orchestration {

struct OtherWord {
  std::string_view ours;  // as a part of a sentence: "`dependencies`"
  std::string_view hint;
};

// `place`: what has the key, as Fields names it ("a task", "a workflow").
[[nodiscard]] std::optional<OtherWord> find_other_word(std::string_view place, std::string_view word);

// Whether a key of that map is another tool's word for `ours`: then that is the mistake, not that ours is
// missing.
[[nodiscard]] bool has_other_word(const config::SourceTree& tree, config::NodeId map, std::string_view place,
                                  std::string_view ours);

// "a workflow of GitHub Actions"; empty: none that is known.
[[nodiscard]] std::string_view other_file(const config::SourceTree& tree);

}  // namespace ez::orchestration
