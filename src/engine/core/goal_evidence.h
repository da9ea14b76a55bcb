// What a goal can show for its requirements: for its proof, its pull request, and `ez test`.
#pragma once

#include "core/run.h"

namespace ez::core {

// The commit that the goal has come to. Empty: it has merged nothing, and its start was never resolved.
[[nodiscard]] std::string goal_commit(const Run& run);
// requirements_view(), in which every commit is named, and the verdict of a requirement that holds is that of
// the last merge, whose gate has run its check.
[[nodiscard]] Value::List requirement_evidence(const Run& run);
// The commands of the project's own tests that have run on that commit, with their results.
[[nodiscard]] Value::List project_test_evidence(const Run& run);

}  // namespace ez::core
