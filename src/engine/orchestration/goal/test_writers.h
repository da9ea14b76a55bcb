// One agent writes the tests of a task, or unless Goal::wide those of a milestone. Each requirement still has
// a check step, which waits for that writer and passes its verdict on, so one refused test holds back only
// its own task. Pure.
#pragma once

#include "orchestration/goal/course.h"

namespace ez::orchestration::goals {

// The writer that the check step of this requirement has to wait for. `sibling`: a requirement of its task.
Index ask_for_test(Goal& goal, Index requirement, std::string_view implementer, Index sibling);
// Call before the requirement leaves its test file: a writer takes its tests out of there.
void retire_test(Goal& goal, Index requirement, const std::string& head);

[[nodiscard]] bool relays_test(const Step& step);
// A writer is over, and not all of its verdicts are in. The planner gets them in one round.
[[nodiscard]] bool relays_verdicts(const Goal& goal);
// The requirements that still wait for that writer.
[[nodiscard]] std::vector<Index> asked_of(const Goal& goal, Index writer);
// With those that earlier writers have failed to remove.
[[nodiscard]] std::vector<RetiredTest> retired_by(const Goal& goal, Index writer);

void end_tests(Goal& goal, Index index, const Ending& ending);
// Drops writers that have nothing left to do, and has tests that pass landed.
void advance_tests(Goal& goal);

}  // namespace ez::orchestration::goals
