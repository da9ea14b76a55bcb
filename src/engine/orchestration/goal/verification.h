// Runs of the requirements' checks on the branch, and their verdicts (ADR 260).
#pragma once

#include "orchestration/goal/course.h"

namespace ez::orchestration::goals {

// Those that await a verdict get it at once, because no merge protects them until then. A milestone leaves
// out checks that have to fail because their work is not planned yet. In kAll, no checks share a product.
enum class Scope : std::uint8_t { kAwaiting, kNotHolding, kHolding, kMilestone, kAll };

// These return whether they have added a step.
bool begin_verification(Goal& goal, const Moment& moment, Scope scope);
// While other work goes on: for a milestone that is reached, or to find what broke a requirement.
bool begin_due_checks(Goal& goal, const Moment& moment);
// When no work is left: the final record, and every check that has not run alone on the head.
bool begin_last_checks(Goal& goal, const Moment& moment);
// A record that was cancelled while it landed has moved the head, and no verdict names that commit.
bool verify_after_failed_record(Goal& goal, const Moment& moment);

void end_verification(Goal& goal, Index index, const Ending& ending, const Moment& moment);
// Takes the verdicts of the other requirements' checks that the step's merge has run.
void take_sampled(Goal& goal, Index index, const Ending& ending);
// Without Goal::samples, the gate of its merge has run the checks of all that hold.
void end_record(Goal& goal, Index index, const Ending& ending);

[[nodiscard]] bool has_unchecked_milestone(const Goal& goal);
// Says how many requirements hold by a verdict on another commit; empty: none does.
[[nodiscard]] std::string older_verdicts_text(const Goal& goal, const std::string& head);

}  // namespace ez::orchestration::goals
