// The work of a run as a change from one tree to another, and the one merge that brings it onto a third
// (ADR 274). Applies and follow-ups both use it.
//
// Threads: plain functions. They write objects, and move no branch. Errors: GIT_FAILED, IO_FAILED.
#pragma once

#include "git/workspace/three_way.h"

namespace ez::jobs {

struct Work {
  std::string base;
  std::string tip;                        // `head`, or a person's later commit on the run's branch
  std::string head;                       // the run's last commit, by which an apply is recorded
  std::vector<std::string> earlier = {};  // heads of the job's runs whose work it includes, the latest first
};

struct MergedWork {
  std::string tree;                          // with git's own markers where files conflict
  std::vector<agents::MergeFile> conflicts;  // none: `tree` has both sides
  std::vector<std::string> settled;          // files in which a merge rule has kept both sides

  [[nodiscard]] std::vector<std::string> conflicting_paths() const;
};

// git's merge, and then the rules of the merge queue.
[[nodiscard]] Result<MergedWork> merge_work(const agents::Git& git, const agents::ThreeWay& sides);

// Whether the commit `place` has all or a part of the work, whoever put it there.
[[nodiscard]] Result<bool> has_taken(const agents::Git& git, const std::string& place, const Work& work);

// The base from which the rest of the work differs: without the job's earlier runs that were applied to
// `place`, which is at the branch `checkout`.
[[nodiscard]] Result<std::string> base_of_rest(const agents::Git& git, const std::string& place,
                                               const std::string& checkout, const Work& work);

// For one commit of it: the messages of its commits, oldest first, without the trailers of ez.
[[nodiscard]] Result<std::string> message_of_work(const agents::Git& git, const Work& work);

}  // namespace ez::jobs
