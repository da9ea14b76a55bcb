// What a command-line agent leaves at the top of the working tree and is its own, not work (`cli.leaves`).
#pragma once

#include <set>
#include <string>
#include <vector>

#include "runners/llm/attempt_log.h"

namespace ez::agents {

[[nodiscard]] std::set<std::string> find_leaves(const std::string& tree,
                                                const std::vector<std::string>& globs);
// Those that were not there `before`. Nobody may be alive in that tree.
void remove_leaves(const std::string& tree, const std::vector<std::string>& globs,
                   const std::set<std::string>& before, AttemptLog& log);

}  // namespace ez::agents
