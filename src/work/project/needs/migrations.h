// Finds the commands that give a database its tables. Pure.
#pragma once

#include "orchestration/file/environment.h"
#include "project/ci/trace.h"

namespace ez::project {

[[nodiscard]] bool is_migration(const TracedLine& line);
// A script of those among the lines: a whole task or script where it does nothing that a sandbox cannot.
[[nodiscard]] std::string migrations_among(const languages::FileTree& tree,
                                           const std::vector<TracedLine>& lines,
                                           const orchestration::Service& database);
// By the files of that folder, where no CI says it. None for frameworks whose tests make their own tables.
[[nodiscard]] std::string usual_migrations(const languages::FileTree& tree, const std::string& folder);

}  // namespace ez::project
