// Keeps the time of a look at one branch independent of how many branches runs have left: git reads every
// loose reference of a folder, but searches packed-refs.
//
// Threads: plain functions. Errors: GIT_FAILED, REPOSITORY_BUSY, IO_FAILED.
#pragma once

#include <functional>
#include <set>

#include <memory>
#include "git/workspace/git.h"

namespace ez::agents {

class TemporaryFolder;

inline constexpr std::size_t kMaxLooseRefs = 64;

// What the files say of a full name, without starting git. Empty: it is absent, or kept in a reftable.
[[nodiscard]] std::string stored_ref(const Git& git, const std::string& name);
// False only when it is absent.
[[nodiscard]] bool may_have_ref(const Git& git, const std::string& name);

// Likewise for it and all below it.
[[nodiscard]] bool may_have_refs_at(const Git& git, const std::string& name);

// A git directory that shares objects and references with that mirror, but lacks the packed branches of runs:
// a fetch walks all that it sees. Null: there are none, or it cannot be made. Not for removing references.
[[nodiscard]] std::unique_ptr<TemporaryFolder> view_without_run_branches(const Git& git);

struct RepositoryUse {
  std::set<std::string> live_runs;
  std::int64_t oldest_attempt_ms = INT64_MAX;  // its start, of those that work in the repository
};
using AskUse = std::function<Result<RepositoryUse>()>;

// Packs the branches of finished runs once kMaxLooseRefs of them are loose. A sandbox keeps the packed-refs
// that it began with, so a loose file goes only when every attempt began after the packing: maybe at a later
// call. Other branches, and those that are checked out, keep their files.
[[nodiscard]] Status pack_run_refs(const Git& git, const AskUse& ask);

}  // namespace ez::agents
