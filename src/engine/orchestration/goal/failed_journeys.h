// A journey whose failure was reproduced becomes a requirement with a task. When that holds, the journey is
// replayed, because its test may have missed the point. Pure; the log replays it, as it does course.h.
#pragma once

#include "orchestration/goal/course.h"

namespace ez::orchestration::goals {

// A text of an explorer's finding, on one line and bounded.
[[nodiscard]] std::string finding_line(const Value& finding, std::string_view key);
// Returns the lines of the plan's history.
std::vector<std::string> take_failed_journeys(Goal& goal, const std::string& task, const Value::List& said,
                                              const Moment& moment);

// For a goal whose requirements all hold. Returns whether it has added a step.
bool begin_replay(Goal& goal, const Moment& moment);
void end_replay(Goal& goal, Index index, const Ending& ending, const Moment& moment);
// An arbiter has ruled that nobody asked for it. False: the requirement is no explorer's, and stays.
bool dismiss_journey(Goal& goal, const Dispute& dispute, const Moment& moment);
// For the run that goes on with a goal that has given up on them.
void pursue_journeys_again(Goal& goal);

// Null: that requirement was not made of a journey, or the journey is no longer open.
[[nodiscard]] const FailedJourney* journey_of(const Goal& goal, Index requirement);
// FailedJourney::state, or "overruled" by a person or in a dispute.
[[nodiscard]] std::string_view state_of(const Goal& goal, const FailedJourney& failure);
// The requirements of those that keep the goal from being met.
[[nodiscard]] std::vector<std::string> unfixed_journeys(const Goal& goal);

}  // namespace ez::orchestration::goals
