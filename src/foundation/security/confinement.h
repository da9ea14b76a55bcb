// Where the repositories of runs may lie. Reads the file system; thread-safe.
#pragma once

#include <string>
#include <vector>

#include "base/result.h"

namespace ez::security {

// REPOSITORY_INVALID unless the path, with its links followed, is one of the roots or below one. No roots:
// anywhere. The error does not tell whether something is there.
[[nodiscard]] Status confine_repository(const std::string& path, const std::vector<std::string>& roots);

}  // namespace ez::security
