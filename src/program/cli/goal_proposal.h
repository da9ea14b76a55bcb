// What a plan changes, as a person reads it before approving. No design, requirement or check is cut.
#pragma once

#include "base/value.h"

namespace ez::cli {

// `change`: an entry of `changes` in the view of a goal.
[[nodiscard]] std::string planned_changes_text(const Value& change);
// Empty for null.
[[nodiscard]] std::string stack_text(const Value& design);
// For an owner: the parts to be built. What is changed, dropped or proposed by ez is never left out.
[[nodiscard]] std::string plan_overview_text(const Value& change);

}  // namespace ez::cli
