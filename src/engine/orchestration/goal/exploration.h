// When the product is explored, and what the result means for the goal (docs/workflows/products.md).
// failed_journeys.h has the further course of a failure. Pure; the log replays it, as it does course.h.
#pragma once

#include "orchestration/goal/course.h"

namespace ez::orchestration::goals {

struct PlanEdit;

// Of one exploration.
inline constexpr std::size_t kMaxJourneys = 50;
inline constexpr std::size_t kMaxExplorerFindings = 8;  // failures, and as many gaps
inline constexpr std::size_t kMaxJourneyBytes = 8'000;
inline constexpr std::size_t kMaxJourneyNameBytes = 200;
// The artifacts with an explorer's pictures have names that begin so.
inline constexpr std::string_view kPagePictures = "pages/";

// Of a milestone that is reached, beside the work that goes on.
void explore_milestone(Goal& goal, const Moment& moment);
// When nothing runs and nothing is left to plan. Returns whether it has added a step.
bool explore_finished_product(Goal& goal, const Moment& moment);
void end_exploration(Goal& goal, Index index, const Ending& ending, const Moment& moment);

// Those that are new wake the planner.
void take_gaps(Goal& goal, const std::string& task, const Value::List& said, Change& change);
[[nodiscard]] Result<std::string> answer_gap(const PlanEdit& edit);
[[nodiscard]] std::vector<std::string> unanswered_gaps(const Goal& goal);

// What of all this keeps the goal from being met; empty: nothing.
[[nodiscard]] std::string exploration_shortfall(const Goal& goal);
// Why the product has work that was not explored and will not be; empty: it has none.
[[nodiscard]] std::string unexplored_text(const Goal& goal);
// "tried 9 journeys: 8 held, 1 showed a fault; 0 gaps"
[[nodiscard]] std::string exploration_summary(const Goal& goal, const Exploration& round);

// For a run that goes on with the requirements alone, and its stored form. Errors: SNAPSHOT_DAMAGED.
[[nodiscard]] Explored lasting_findings(const Goal& goal);
[[nodiscard]] Value to_value(const Explored& explored);
[[nodiscard]] Result<Explored> explored_of(const Value& value);

}  // namespace ez::orchestration::goals
