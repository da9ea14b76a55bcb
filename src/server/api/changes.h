// Where the work of a task is that was not merged.
#pragma once

#include <string>

#include "core/run.h"

namespace ez::api {

struct Services;

// The commit that its last attempt has left; empty: none. Reads the repository.
[[nodiscard]] Result<std::string> unmerged_commit(const Services& services, const core::Run& run,
                                                  const core::Task& task);

}  // namespace ez::api
