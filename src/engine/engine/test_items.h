// What workers are told of a goal's test files (docs/reference/worker-api.md).
#pragma once

#include "orchestration/goal/goal.h"
#include "protocol/goal_work.h"

namespace ez::engine {

// `goal.test_files` of a task or a test writer; null: the goal has none.
[[nodiscard]] Value test_files_request(const orchestration::goals::Goal& goal,
                                       const orchestration::goals::Step& step);
[[nodiscard]] protocol::GoalWork test_writer_request(const orchestration::goals::Goal& goal,
                                                     orchestration::goals::Index writer);
// The output of a check step that has waited for a test writer.
[[nodiscard]] Value relayed_verdict(const orchestration::goals::Goal& goal,
                                    const orchestration::goals::Step& check);
// The member `test` of a check that is asked for; null: it is a script.
[[nodiscard]] Value demanded_tests(const orchestration::goals::Requirement& requirement);
// By path, the versions of the files that writers have changed, the newest last.
[[nodiscard]] Value test_versions(const orchestration::goals::Goal& goal);

}  // namespace ez::engine
