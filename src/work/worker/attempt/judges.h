// What an agent sees of the work that it judges.
#pragma once

#include "worker/attempt/attempt.h"

namespace ez::agents {

// The commit to look at in place of `commit` (runners/instructions/steering_files.h). The prompt of `judge`
// then says in which files the two differ.
[[nodiscard]] Result<std::string> commit_for_judge(const AttemptRequest& attempt, const std::string& base,
                                                   const std::string& commit, protocol::WorkItem& judge);

}  // namespace ez::agents
