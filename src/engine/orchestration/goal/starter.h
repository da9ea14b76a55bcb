// A product that begins with a starter (docs/workflows/products.md#starters). Pure.
//
// The planner's worker has tried the starter with the plan's files. They arrive whole in `use_starter`, and
// become the skeleton, which needs no agent.
#pragma once

#include "orchestration/goal/plan_edit.h"

namespace ez::orchestration::goals {

inline constexpr std::string_view kUseStarterEdit = "use_starter";
inline constexpr std::string_view kAddFileEdit = "add_file";
inline constexpr std::string_view kOwnStarter = "here";  // the name of a repository that is one

[[nodiscard]] Result<std::string> use_starter(const PlanEdit& edit);
[[nodiscard]] Result<std::string> add_file(const PlanEdit& edit);

[[nodiscard]] bool has_starter(const Goal& goal);
[[nodiscard]] bool writes_starter(const Step& step);
// The step that writes it, while the plan can still change that; otherwise null.
[[nodiscard]] Step* unbegun_starter(Goal& goal);

}  // namespace ez::orchestration::goals
