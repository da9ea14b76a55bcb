// What the server last pushed to a branch at a forge, noted in the git directory.
//
// The log learns of a push only with the run's next signal, and later runs on a named branch do not read
// it. Threads: plain functions. Errors: those of bare.h.
#pragma once

#include "git/workspace/git.h"

namespace ez::agents {

struct PublishedBranch {
  std::string remote;       // the address that was pushed to; empty: nothing is noted
  std::string pushed;       // the commit there
  std::string own;          // the commit of the local branch that stands for the remote one
  std::string project;      // the address of the repository that has the pull request
  std::int64_t number = 0;  // of the pull request; 0: none yet
  bool retired = false;     // it has ended, and the local branch was given up
  std::string adopted{};    // what people made of `pushed`, once the local branch has moved there

  bool operator==(const PublishedBranch&) const = default;
};

[[nodiscard]] PublishedBranch published_branch(const Git& git, const std::string& branch);
[[nodiscard]] Status note_published(const Git& git, const std::string& branch, const PublishedBranch& note);
void forget_published(const Git& git, const std::string& branch);

// Removes the local branch, once. Commits that were never published stay on BRANCH-until-NUMBER. Like the
// next, it leaves a branch alone that is checked out.
[[nodiscard]] Status retire_branch(const Git& git, const std::string& branch);
// Moves the local branch to what people have made of the remote one, unless it has unpublished commits.
[[nodiscard]] Status adopt_remote_tip(const Git& git, const std::string& branch, const std::string& tip);

}  // namespace ez::agents
