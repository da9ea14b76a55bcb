// Packs the objects of a mirror, a joint repository or a worker's cache. No object is dropped: runs, workers
// and joint repositories use commits that no reference names. A new pack is built and verified aside, and is
// durable before anything that it replaces goes, so transfers wait only for that exchange.
//
// Threads: plain functions. Errors: those of bare.h, TASK_CANCELLED.
#pragma once

#include "git/workspace/git.h"

namespace ez::agents {

// The turn to replace or remove files of the repositories in `root`: flock(2) on that folder, which a backup
// shares while it copies them. Does not wait: REPOSITORY_BUSY.
[[nodiscard]] Result<UniqueFd> lock_packing(const std::string& root);

enum class Packing : std::uint8_t { kWhenDue, kNow };
[[nodiscard]] Status pack_objects(const std::string& folder, Packing when,
                                  const Cancellation* cancel = nullptr);

// A worker's push reads the commit of every branch. Once references were packed, this writes git's index of
// commits for that. The caller has the turn.
[[nodiscard]] Status index_commits(const Git& git, const Cancellation* cancel);

}  // namespace ez::agents
