// A joint repository: several repositories as the folders of one tree, or a folder of one as a whole tree.
//
// Its first commit is put together from theirs, whose objects it borrows, and names them. Tasks, checks and
// merges know nothing else, so a merge happens in all of them or in none. Each later commit of the first
// parents becomes one commit in each repository that it changes, the same whenever it is made.
//
// Threads: plain functions. Errors: REPOSITORY_INVALID, and those of bare.h.
#pragma once

#include "git/mirror/mirrors.h"

namespace ez::agents {

// The first commit for the `start` of these parts, in the joint repository at `folder`.
[[nodiscard]] Result<std::string> join_parts(const std::string& folder,
                                             const std::vector<RepositoryPart>& parts);
// The commits that a commit of the joint repository began with; empty: it is no such commit.
[[nodiscard]] std::vector<std::string> joined_commits(const Git& joint, const std::string& commit);
// Sets `start` and `head` of each part, whose repository has them afterwards.
[[nodiscard]] Status split_parts(const Git& joint, const std::string& commit,
                                 std::vector<RepositoryPart>& parts);

// A commit whose merge into `head` of the joint repository is the merge of `foreign` into part.head;
// split_parts() then makes `foreign` a parent. PULL_REQUEST_STUCK: there can be none.
[[nodiscard]] Result<std::string> join_foreign(const Git& joint, const std::string& head,
                                               const RepositoryPart& part, const std::string& foreign);

// The lines of a .gitignore or .gitattributes that hold in `folder` below it, for a tree that has this folder
// at `name` (empty: at its top).
[[nodiscard]] std::string inherited_patterns(std::string_view text, const std::string& folder,
                                             const std::string& name);

}  // namespace ez::agents
