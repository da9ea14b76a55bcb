// What an arbiter hands in, as Dispute::correction: a `script`, or test `files`; their `diff`; and by
// requirement, the `verdicts` that say how it was seen to fail. Pure; the log replays it.
#pragma once

#include "orchestration/goal/goal.h"

namespace ez::orchestration::goals {

[[nodiscard]] bool has_correctable_check(const Goal& goal, const Requirement& requirement);
// The disputed requirement, and those with tests in the correction's files.
[[nodiscard]] std::vector<Index> corrected_by(const Goal& goal, const Dispute& dispute);
// CHECK_REFUSED.
[[nodiscard]] Status can_correct(const Goal& goal, const Dispute& dispute);
// Those requirements are open again. The task that waits for the ruling has to make them hold.
void apply_correction(Goal& goal, const Dispute& dispute);

[[nodiscard]] bool corrects_fixture(const Goal& goal, const Dispute& dispute);
// Whether `other` is about a text that is no longer the one in force.
[[nodiscard]] bool supersedes(const Goal& goal, const Dispute& corrected, const Dispute& other);

}  // namespace ez::orchestration::goals
