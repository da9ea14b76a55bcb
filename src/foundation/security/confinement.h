// Where the repositories of runs may lie. Reads the file system; thread-safe.
#pragma once

#include <string>
#include <vector>

#include "base/result.h"

namespace ez::security {

// REPOSITORY_INVALID unless the path, with its links followed, is one of the roots or below one. No roots:
// anywhere. The error does not tell whether something is there.
[[nodiscard]] Status confine_repository(const std::string& path, const std::vector<std::string>& roots);

// The roots for what that principal asks. Where none are listed, an account gets addresses and no folder,
// since the machine's files are its owner's.
[[nodiscard]] std::vector<std::string> roots_for(const std::string& principal,
                                                 const std::vector<std::string>& listed);
// A person or a service, as opposed to the holder of the token file and to what acts for a forge.
[[nodiscard]] bool is_account(const std::string& principal);

}  // namespace ez::security
