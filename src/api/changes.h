// Where the work of a task is that was not merged.
#pragma once

#include <string>

#include "core/run.h"

namespace ez::api {

// The commit that its last attempt has left; empty: none. Reads the repository; `data`: the data directory.
[[nodiscard]] Result<std::string> unmerged_commit(const std::string& data, const core::Run& run,
                                                  const core::Task& task);

}  // namespace ez::api
