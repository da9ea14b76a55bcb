// The conflicts that a follow-up of a job begins with, once its agent has worked.
#pragma once

#include "git/workspace/workspace.h"
#include "protocol/task_result.h"

namespace ez::agents {

// VERIFY_FAILED while one of those files has a marker.
[[nodiscard]] Status refuse_conflict_markers(const Workspace& workspace, const Value& follow_up);

// Tells the person of them, and of what the earlier work has lost there. `tree`: the result.
[[nodiscard]] std::vector<Remark> remarks_on_conflicts(const Git& git, const Value& follow_up,
                                                       const std::string& tree);

}  // namespace ez::agents
