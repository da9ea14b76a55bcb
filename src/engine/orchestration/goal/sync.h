// The steps that merge people's commits into a goal: those on its branch, on the branches of the runs that it
// continues, and on its base. A step looks at all these sources and merges the first that has new commits.
//
// Such a merge has to keep green what holds. If it fails, it is repeated when nothing else runs, and is then
// forced: it lands without the requirements' checks, and what it breaks is repaired like any other break.
#pragma once

#include "orchestration/goal/course.h"

namespace ez::orchestration::goals {

// For a new run. `sources`: {base, earlier: [{name, created_ms}]}; without `base` it follows none.
// `looks_first`: a step begins at once even without earlier branches, and all work waits for it.
void start_sync(Goal& goal, const std::string& branch, const Value& sources, bool looks_first);
// The `sources` of a run that continues this one. `branch` is empty if this one has merged nothing.
[[nodiscard]] Value continued_sources(const Goal& goal, const std::string& branch, std::int64_t created_ms);

// Adds a step if one is due. `idle`: nothing else runs.
bool begin_sync(Goal& goal, const Moment& moment, bool idle);
// What the open step looks at: [{kind, name, created_ms, skip}].
[[nodiscard]] Value::List sync_request(const Goal& goal);
// A landing has found commits of people on the branch.
void note_branch_commits(Goal& goal);

// `output` of a step: the {kind, name, commit} that it merges, whether there is `more`, the sources that are
// `contained` in the head, and the name of the `base` or a `base_problem`. Each may be absent.
[[nodiscard]] bool is_forced(const Goal& goal, Index step, const Value& output);
// A forced merge lands: nothing is known to hold any more.
void await_new_verdicts(Goal& goal);
void end_sync(Goal& goal, Index index, const Ending& ending, const Moment& moment);

// Null: it follows none.
[[nodiscard]] const Source* base_of(const Goal& goal);
// A branch of the goal whose commits could not be merged, so that the goal is not met; null: none.
[[nodiscard]] const Source* unmerged_branch(const Goal& goal);

}  // namespace ez::orchestration::goals
