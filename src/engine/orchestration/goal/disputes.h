// A task or the planner objects to a check, and an arbiter decides against the person's words. A step of
// Role::kDispute without an agent asks the person. Pure; the log replays it, as it does course.h.
#pragma once

#include "orchestration/goal/course.h"

namespace ez::orchestration::goals {

inline constexpr std::string_view kDisputeRemark = "dispute";  // its text is the requirement's id
inline constexpr std::size_t kMaxObjectionBytes = 3'000;
inline constexpr std::size_t kMaxCorrectionBytes = 26 * 1024;  // of the diff, which a person may have to read

// `by`: a task, or kNone for the planner. PLAN_INVALID, with the reason.
[[nodiscard]] Status can_dispute(const Goal& goal, Index requirement, Index by);
// `dispute` has its requirement, `by`, reason and work. `began_ms`: of the attempt that objects.
void dispute_by_task(Goal& goal, Dispute dispute, std::int64_t began_ms, const Moment& moment);
// The line for people. Errors: as can_dispute().
[[nodiscard]] Result<std::string> dispute_by_planner(Goal& goal, Index requirement,
                                                     const std::string& reason);

void end_dispute(Goal& goal, Index step, const Ending& ending, const Moment& moment);
// Ends the disputes that are pointless by now, and holds back the tasks of the others.
void advance_disputes(Goal& goal, const Moment& moment);

[[nodiscard]] bool is_pending(const Dispute& dispute);
[[nodiscard]] bool is_disputed(const Goal& goal, Index requirement);
// Null: that step decides none.
[[nodiscard]] const Dispute* dispute_at(const Goal& goal, Index step);

}  // namespace ez::orchestration::goals
