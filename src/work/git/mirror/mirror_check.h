// Whether a mirror or a joint repository is whole. Changes nothing, and reads only from the folder of mirrors
// that it lies in, also when it is a copy. Threads: plain functions, which block.
#pragma once

#include <string>
#include <vector>

#include "base/result.h"

namespace ez::agents {

// Reads all objects and large files. REPOSITORY_INVALID: it is damaged. Other errors: it cannot be
// verified here.
[[nodiscard]] Status check_mirror(const std::string& folder);

// Those of `commits` that it does not have; all when there is no such folder. GIT_FAILED.
[[nodiscard]] Result<std::vector<std::string>> absent_commits(const std::string& folder,
                                                              const std::vector<std::string>& commits);

}  // namespace ez::agents
