// The server's side of a goal's sync step. It blocks for as long as a fetch takes.
#pragma once

#include "api/context.h"
#include "git/mirror/mirrors.h"

namespace ez::api {

// The output of the goal's open sync step. A base at a remote is fetched, and offered on `task_branch`.
[[nodiscard]] Result<Value> incoming_commits(const Services& services, const core::Run& run,
                                             const agents::RunRepository& repository, const agents::Git& git,
                                             const std::string& task_branch);

}  // namespace ez::api
