// Edits copies of the person's index, with their own git. Errors: GIT_FAILED.
#pragma once

#include "git/workspace/git.h"

namespace ez::jobs {

[[nodiscard]] Result<std::string> tree_of_index(const agents::Git& git, const std::string& index);
// Replaces the entries in which the two trees differ.
[[nodiscard]] Status move_index(const agents::Git& git, const std::string& index, const std::string& from,
                                const std::string& to);
// The same, keeping `skip-worktree` and `assume-unchanged`, with which people keep local edits out of
// commits.
[[nodiscard]] Status move_index_with_flags(const agents::Git& git, const std::string& index,
                                           const std::string& from, const std::string& to);

}  // namespace ez::jobs
