// The branch of a goal, which a person may check out and commit on at any time.
//
// A goal builds on its own last merge, its head. The branch only ever moves forward to that head, and only
// while nobody has it checked out. Until then ahead_ref() keeps the head.
// Threads: plain functions. Errors: GIT_FAILED, REPOSITORY_BUSY.
#pragma once

#include "git/workspace/git_run_branch.h"

namespace ez::agents {

[[nodiscard]] inline std::string ahead_ref(const std::string& branch) { return "refs/ez/ahead/" + branch; }

// `recorded`: as RunOrigin::head; `tip`: of the branch; `ahead`: of its ahead_ref(), empty if that is absent.
[[nodiscard]] Result<std::string> goal_head(const Git& git, const std::string& recorded,
                                            const std::string& tip, const std::string& ahead);

// Moves the branch to `head` if that is possible, otherwise its ahead_ref().
[[nodiscard]] Status set_goal_head(const Git& git, const std::string& branch, const std::string& head,
                                   const FileLock& lock);
// The same with the goal's present head.
[[nodiscard]] Status catch_up_branch(const Git& git, const RunOrigin& origin);
// For a goal that is over: only if it had to leave the branch behind, so that a person's reset stays.
[[nodiscard]] Status finish_landing(const Git& git, const std::string& branch);
// The same for all branches.
[[nodiscard]] Status finish_landings(const Git& git);

// Whether the branch has commits that `head` lacks.
[[nodiscard]] Result<bool> has_other_commits(const Git& git, const std::string& branch,
                                             const std::string& head);

}  // namespace ez::agents
