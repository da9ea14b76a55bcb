// The files of a change whose syntax tree is as it was. Errors: GIT_FAILED. Threads: any.
#pragma once

#include <set>

#include "git/workspace/changes.h"

namespace ez::agents::checks {

[[nodiscard]] Result<std::set<std::string>> reformatted_files(const Git& git, const Changes& changes);

}  // namespace ez::agents::checks
