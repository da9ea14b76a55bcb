// A finding in a few words, for lists. Pure.
#pragma once

#include "verdict/verdict.h"

namespace ez::verdict {

// Sets its `label` and `subject`.
void label_finding(Finding& finding);

}  // namespace ez::verdict
