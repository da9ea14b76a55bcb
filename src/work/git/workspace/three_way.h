// Three-way merges with a base that the caller names, whatever the history between the sides is.
//
// Threads: plain functions. They write objects, and move no branch. Errors: GIT_FAILED, IO_FAILED.
#pragma once

#include "git/workspace/merge_problem.h"

namespace ez::agents {

// Each is a commit or a tree.
struct ThreeWay {
  std::string base, ours, theirs;
};

// Its `text` is empty unless `files` conflict. Where git names none, as for a folder that was split up, "."
// does.
[[nodiscard]] Result<MergeProblem> merge_three_way(const Git& git, const ThreeWay& sides);

// In the files themselves. False for very many, or where a file has become a folder or a link.
[[nodiscard]] bool can_show_conflicts(const std::vector<MergeFile>& conflicts);

enum class ConflictsAre {
  kOurs,    // of their side, a file gets only what does not conflict
  kMarked,  // with both sides between markers; our side where a file is binary, or absent on one side
};
[[nodiscard]] Result<std::string> tree_with_conflicts(const Git& git, const std::string& tree,
                                                      const std::vector<MergeFile>& conflicts,
                                                      ConflictsAre how);

[[nodiscard]] Result<std::string> tree_of(const Git& git, const std::string& commit);
// By ez, on no branch.
[[nodiscard]] Result<std::string> write_commit(const Git& git, const std::string& tree,
                                               const std::vector<std::string>& parents,
                                               const std::string& message);

// For a commit that never enters anybody's history. It has a fixed date, so writing it again takes no space.
[[nodiscard]] Result<std::string> write_scratch_commit(const Git& git, const std::string& tree,
                                                       const std::vector<std::string>& parents,
                                                       const std::string& message);

// A commit with both, which is one of them where possible. Empty: they conflict.
[[nodiscard]] Result<std::string> commit_with_both(const Git& git, const std::string& ours,
                                                   const std::string& theirs);

}  // namespace ez::agents
