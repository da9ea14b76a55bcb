// What a plan changes, as a person reads it before approving. No design, requirement or check is cut.
#pragma once

#include "base/value.h"

namespace ez::cli {

// `change`: an entry of `changes` in the view of a goal.
[[nodiscard]] std::string planned_changes_text(const Value& change);
// Empty for null.
[[nodiscard]] std::string stack_text(const Value& design);

}  // namespace ez::cli
