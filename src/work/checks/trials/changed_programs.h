// Both versions of a changed source file, out of a repository.
#pragma once

#include "checks/hunks/hunk_set.h"
#include "git/workspace/changes.h"

namespace ez::agents::checks {

// Nullopt: it is binary or too large, or git fails.
[[nodiscard]] std::optional<ChangedProgram> read_changed_program(const Git& git, const FileChange& file);

}  // namespace ez::agents::checks
