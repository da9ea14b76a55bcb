// A finding in a few words, for lists. Pure.
#pragma once

#include "verdict/verdict.h"

namespace ez::verdict {

// Sets its `label` and `subject`.
void label_finding(Finding& finding);

// Its text, without the words that its label has.
[[nodiscard]] std::string text_after_label(const Finding& finding);

}  // namespace ez::verdict
