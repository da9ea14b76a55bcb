// A goal's record of its requirements changes the tree, and nothing that a test runs.
#pragma once

#include "checks/run/clean_check.h"

namespace ez::agents::checks {

// The commit before those that changed only the requirements file, so that its stored results serve. `commit`
// itself if there are none, if a file of the project names that file, or if git fails.
[[nodiscard]] std::string before_records(const protocol::WorkItem& item, const std::string& commit);

}  // namespace ez::agents::checks
