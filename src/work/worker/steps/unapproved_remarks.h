// Makes the remarks of orchestration/goal/unapproved.h. Nullopt: there is nothing to tell.
#pragma once

#include <optional>

#include "git/workspace/git.h"
#include "protocol/task_result.h"

namespace ez::agents {

// The entries of tests/access/added/ that are new or different in the tree `after`.
[[nodiscard]] std::optional<Remark> remark_on_added_access(const Git& git, const std::string& before,
                                                           const std::string& after);
[[nodiscard]] std::optional<Remark> remark_on_fixtures(const std::vector<std::string>& changed);

}  // namespace ez::agents
