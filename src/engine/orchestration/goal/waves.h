// With a starter, a builder works while its tests are written (docs/adr/goals.md). Its first attempt is a
// draft: it ends unchecked, and the next one checks the same work without asking the agent. Pure.
#pragma once

#include "orchestration/goal/goal.h"

namespace ez::orchestration::goals {

inline constexpr std::string_view kDraftRemark = "draft";
inline constexpr std::string_view kFileInTestCommand = "{file}";

// Of the tasks that have just been planned.
void begin_drafts(Goal& goal);
// Such a task waits for the others, so that one merged check serves all.
[[nodiscard]] bool is_of_wave(const Step& step);
// Its checks only run test files, by the starter's command. So the project's tests can take their place, if
// their results show each requirement's tests.
[[nodiscard]] bool is_shown_by_suite(const Goal& goal, const Step& step);

}  // namespace ez::orchestration::goals
