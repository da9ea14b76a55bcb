// The code that a reviewer would look up first, so that it need not spend a turn on that.
#pragma once

#include "checks/reading/protected_paths.h"
#include "git/workspace/changes.h"

namespace ez::agents::checks {

// The functions that these patches change and those that use them, as `commit` has them, in about 10 KiB.
// Where one is long or the room is used up, it gives only the lines around a change, and the line of a call.
[[nodiscard]] std::string functions_and_callers(const Git& git, const ProtectedPaths& paths,
                                                const std::string& commit,
                                                const std::vector<FileChange>& files);

}  // namespace ez::agents::checks
