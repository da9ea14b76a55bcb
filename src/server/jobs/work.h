// The work of a run as a change from one tree to another, and the one merge that brings it onto a third
// (ADR 274). Applies and follow-ups both use it.
//
// Threads: plain functions. They write objects, and move no branch. Errors: GIT_FAILED, IO_FAILED.
#pragma once

#include "git/workspace/three_way.h"
#include "jobs/applied.h"
#include "jobs/checkout.h"

namespace ez::jobs {

struct EarlierRound {
  std::string base, head;
  std::string tip = "";  // the person's later commit on that run's branch, if any

  static void fields(auto& io, auto& it) {
    io("base", it.base);
    io("head", it.head);
    io("tip", it.tip);
  }
};

struct Work {
  std::string base;
  std::string tip;                         // `head`, or a person's later commit on the run's branch
  std::string head;                        // the run's last commit, by which an apply is recorded
  std::vector<EarlierRound> earlier = {};  // the job's runs whose work it includes, the latest first
  std::string conflict_base = "";          // where the job began, if its agent has resolved a conflict since

  static void fields(auto& io, auto& it) {
    io("base", it.base);
    io("tip", it.tip);
    io("head", it.head);
    io("earlier", it.earlier);
    io("conflict_base", it.conflict_base);
  }
};

struct MergedWork {
  std::string tree;                          // with git's own markers where files conflict
  std::vector<agents::MergeFile> conflicts;  // none: `tree` has both sides
  std::vector<std::string> settled;          // files in which a merge rule has kept both sides

  [[nodiscard]] std::vector<std::string> conflicting_paths() const;
};

// git's merge, and then the rules of the merge queue.
[[nodiscard]] Result<MergedWork> merge_work(const agents::Git& git, const agents::ThreeWay& sides);
// The tree of git's merge, with our side wherever lines conflict.
[[nodiscard]] Result<std::string> merge_preferring_ours(const agents::Git& git,
                                                        const agents::ThreeWay& sides);

// In these, the commit of `place` may be a snapshot of the person's working tree.

// The apply went to that branch, or its commit has come there.
[[nodiscard]] bool was_applied_at(const agents::Git& git, const Checkout& place, const ApplyRecord& record);
// Whether it has all or a part of the work, whoever put it there.
[[nodiscard]] Result<bool> has_taken(const agents::Git& git, const Checkout& place, const Work& work);
// Whether the text `place` has most of the lines that `tip` adds to `base`.
[[nodiscard]] bool has_most_added_lines(std::string_view base, std::string_view tip, std::string_view place);
// The files in which it lacks something of the work.
[[nodiscard]] Result<std::vector<std::string>> files_lacking(const agents::Git& git, const Checkout& place,
                                                             const Work& work);
// The base from which the rest of the work differs: without the job's earlier runs that were applied there.
[[nodiscard]] Result<std::string> base_of_rest(const agents::Git& git, const Checkout& place,
                                               const Work& work);

// For one commit of it: the messages of its commits, oldest first, without the trailers of ez.
[[nodiscard]] Result<std::string> message_of_work(const agents::Git& git, const Work& work);

}  // namespace ez::jobs
