// Adds and drops the steps that write checks and do work. `head`: of the run's branch. Pure.
#pragma once

#include "orchestration/goal/goal.h"

namespace ez::orchestration::goals {

// Begins the title of a step that only passes a test writer's verdict on.
inline constexpr std::string_view kRelayTitle = "Take the tests of ";

// For the requirement at `index`: the step tries its check, or has one written if it has none.
void add_check_step(Goal& goal, Index index, std::string_view implementer, const std::string& head,
                    Index sibling = kNone);
// The requirement is open again, and gets a new check step.
void renew_check(Goal& goal, Index index, const std::string& head);
[[nodiscard]] bool lost_its_check(const Goal& goal, const Requirement& requirement);

// With the check steps that its requirements lack. `replaced` may be kNone.
Index add_work(Goal& goal, Step step, Index replaced, const std::string& head);
void remove_requirement(Step& task, Index requirement);
[[nodiscard]] std::vector<Index> open_owners(const Goal& goal, Index requirement);
// One that is done stays.
void drop_step(Goal& goal, Index index, const std::string& why);

}  // namespace ez::orchestration::goals
