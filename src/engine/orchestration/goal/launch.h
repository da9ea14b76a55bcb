// What the launch of a web product needs (docs/workflows/products.md). The planner takes items of
// launch_catalogue.h, which become ordinary requirements, and the person may strike them out. Pure.
#pragma once

#include "orchestration/goal/plan_edit.h"

namespace ez::orchestration::goals {

inline constexpr std::string_view kLaunchPrefix = "launch-";  // of the ids of those requirements
inline constexpr std::string_view kStrikeEdit = "strike_requirement";

// False once a person has had its text changed.
[[nodiscard]] bool is_proposed_by_ez(const Requirement& requirement);

[[nodiscard]] Result<std::string> plan_launch(const PlanEdit& edit);
// Changes the plan that waits for its approval, which goes on waiting.
[[nodiscard]] Result<std::string> strike_requirement(const PlanEdit& edit);

// What the planner still has to decide, in a goal to which its edits are applied. Empty: nothing.
[[nodiscard]] std::string launch_gap(const Goal& goal, const Value::List& edits, Index planner);
// For the planner of a plan that is sent back. Empty: nothing was struck out.
[[nodiscard]] std::string struck_text(const Wish& wish);
// Paragraphs for the prompt of a planner. Empty: none apply.
[[nodiscard]] std::string launch_brief(const Goal& goal, Index step);

}  // namespace ez::orchestration::goals
