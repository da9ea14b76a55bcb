// Runs of the requirements' checks on the head of the branch, and their verdicts.
#pragma once

#include "orchestration/goal/course.h"

namespace ez::orchestration::goals {

// Merges run the checks of those that hold, so between milestones they are not run again. Those that await a
// verdict get it at once, because no merge protects them until then.
enum class Scope : std::uint8_t { kAwaiting, kNotHolding, kAll };

bool begin_verification(Goal& goal, const Moment& moment, Scope scope);
void end_verification(Goal& goal, Index index, const Ending& ending, const Moment& moment);
// The gate of its merge has run the checks of all that hold.
void end_record(Goal& goal, Index index, const Ending& ending);
// A record that was cancelled while it landed has moved the head, and no verdict names that commit.
bool verify_after_failed_record(Goal& goal, const Moment& moment);

}  // namespace ez::orchestration::goals
