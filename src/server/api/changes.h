// Where the work of a task is that was not merged.
#pragma once

#include <string>

#include "core/run.h"
#include "git/workspace/git.h"

namespace ez::api {

struct Services;

// The run's repository, or the server's mirror of it.
[[nodiscard]] Result<agents::Git> open_repository_of(const Services& services, const core::Run& run);

// The commit that its last attempt has left; empty: none. Reads the repository.
[[nodiscard]] Result<std::string> unmerged_commit(const Services& services, const core::Run& run,
                                                  const core::Task& task);

}  // namespace ez::api
