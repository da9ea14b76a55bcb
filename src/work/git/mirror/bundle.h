// What a run has merged, as a file that `git fetch` reads (gitformat-bundle(5)).
#pragma once

#include "git/mirror/mirrors.h"

namespace ez::agents {

// `name`: of one of several repositories; otherwise empty. WRONG_STATE (nothing was merged there),
// INVALID_ARGUMENT, and the errors of Mirrors.
[[nodiscard]] Status write_bundle(const Mirrors& mirrors, const RunRepository& run, const std::string& name,
                                  int fd);

}  // namespace ez::agents
