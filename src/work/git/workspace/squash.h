// The work of a goal's task lands as one commit with one parent (ADR 267). Its trailer `Ez-Work` names what a
// merge has as its second parent. Nothing refers to that commit afterwards, so git may remove it.
//
// Threads: any. Errors: GIT_FAILED.
#pragma once

#include "git/workspace/git.h"

namespace ez::agents {

// Ends the message of work that is to land in this way.
inline constexpr std::string_view kSquashMark = "\n\nEz-Squash: true";
// For `git log --format`: the parents, and for a squashed commit then its work. A merge's ends in a blank.
inline constexpr std::string_view kSidesFormat = "%P %(trailers:key=Ez-Work,valueonly,separator=%x2C)";

// The message with which that work lands. Empty: it is merged, as is all that a person has committed.
[[nodiscard]] Result<std::string> squash_message(const Git& git, const std::string& work);
// What that merge or squashed commit has brought; empty: it is neither.
[[nodiscard]] Result<std::string> landed_work(const Git& git, const std::string& commit);
// The commit of `head` as which `work` was squashed; empty: none.
[[nodiscard]] Result<std::string> find_squashed(const Git& git, const std::string& work,
                                                const std::string& head);
// Whether `head` has that work, in either way.
[[nodiscard]] Result<bool> has_landed_in(const Git& git, const std::string& work, const std::string& head);
// For a squashed commit, a merge of its two sides with its tree. Any other commit is returned as it is.
[[nodiscard]] Result<std::string> as_merge_commit(const Git& git, const std::string& commit);
// Removes those whose last commit `head` has squashed, unless they are checked out.
void drop_squashed_branches(const Git& git, const std::vector<std::string>& branches, const std::string& head,
                            const FileLock& lock);

}  // namespace ez::agents
