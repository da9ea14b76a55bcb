// The dependencies that a piece of work adds or changes, for its verdict.
#pragma once

#include "git/workspace/git.h"
#include "protocol/task_result.h"

namespace ez::agents {

// `before` and `after` are trees or commits. Nothing where git cannot tell.
[[nodiscard]] std::vector<Remark> remarks_on_dependencies(const Git& git, const std::string& before,
                                                          const std::string& after);

}  // namespace ez::agents
