// The design of a product, and its skeleton (docs/workflows/products.md). Pure.
//
// Planned text is only ever appended to the design file. One step carries it there: the skeleton, or else the
// next task or record.
#pragma once

#include "orchestration/goal/plan_edit.h"

namespace ez::orchestration::goals {

// A skeleton's `verify` begins with this. A worker that knows it runs its own check in that place.
inline constexpr std::string_view kSkeletonCheck =
    "# the skeleton: locks, CI, migrations, lint, tests and start\n"
    "echo 'a skeleton needs `ez agent` of this version'; exit 1\n";

[[nodiscard]] Result<std::string> set_design(const PlanEdit& edit);
// Sets `task.skeleton` if this add_task says so, or replaces a skeleton.
[[nodiscard]] Status read_skeleton(const PlanEdit& edit, Step& task);
// For a task or record that has just been added.
void assign_design(Goal& goal, Index step);

// The skeleton is open, or has failed.
[[nodiscard]] bool awaits_skeleton(const Goal& goal);
// The planned text that the branch does not have yet.
[[nodiscard]] std::string unmerged_design(const Goal& goal);
// `design` followed by `addition`, unless it has that text already.
[[nodiscard]] std::string extended_design(std::string design, std::string_view addition);
// Likewise for the file, whose line ends it keeps.
[[nodiscard]] std::string extended_design_file(std::string file, std::string_view addition);
// The words in and between backticks under the heading "Read first".
[[nodiscard]] std::vector<std::string> paths_to_read_first(std::string_view design);
// What a plan with these edits still needs; empty: nothing.
[[nodiscard]] std::string design_gap(const Goal& goal, const Value::List& edits);
// The edit that gives a new goal this design.
[[nodiscard]] Value design_edit(const Goal& goal);

}  // namespace ez::orchestration::goals
