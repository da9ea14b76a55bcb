// A run has a plan when it has an optimizer, a task whose agent is chosen, or terms of its own. Its tasks are
// then ordered by the durations seen before, and theirs are remembered.
#pragma once

#include "core/progress.h"
#include "orchestration/rank.h"

namespace ez::core {

namespace pb {
class RunTerms;
}

// What its start said; empty for a run without a plan.
[[nodiscard]] const pb::RunTerms& terms_of(const Run& run);
// At its start, and when it has another version; none of its tasks may stand among the ready ones.
void plan_run(const State& state, Run& run, const pb::RunTerms& terms);
// A child chooses its agents as its parent does.
void plan_child(const State& state, const Run& parent, Run& child);

[[nodiscard]] UsualDuration usual_duration(const State& state, const Run& run, std::uint32_t definition);
// An attempt has succeeded: its time tells of the task, and of the speed of its agent.
void note_duration(Context& context, const Run& run, const Lease& lease);
void add_plan(orchestration::RankInput& input, const Run& run, const Task& task);

}  // namespace ez::core
