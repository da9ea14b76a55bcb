// A person's own words, against which agents judge: the goal's description, and the changes since. Pure.
#pragma once

#include "orchestration/goal/goal.h"

namespace ez::orchestration::goals {

// The accepted ones, of earlier runs too, oldest first.
[[nodiscard]] std::string asked_changes(const Goal& goal);
// Whether it is a passage of the text, apart from case, blanks and punctuation.
[[nodiscard]] bool quotes(std::string_view quote, std::string_view text);

}  // namespace ez::orchestration::goals
