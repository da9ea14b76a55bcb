// Branches that runs left in a repository, and which of them can go.
//
// A run's branch is `ez/r12`, its attempts' unfinished work lies on `ez/r12.tasks/…` (git_run_branch.h has
// the other forms); no other branch is looked at. One whose commits are all in another branch can go: nothing
// is lost. Records of workspaces whose data directory was removed go too: they would hold their branches for
// ever.
//
// Threads: blocks; any thread. Branches are removed by compare-and-swap, under the repository's lock.
#pragma once

#include <chrono>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include <functional>
#include "base/result.h"
#include "git/workspace/git.h"

namespace ez::agents {

// The branch of a candidate that was not taken goes after a day, although its work is in no other.
inline constexpr std::string_view kNotTakenSuffix = ".not-taken";
inline constexpr std::int64_t kNotTakenAgeS = 24 * 3600;

struct CleanRequest {
  std::string repository;
  std::set<std::string> live_runs;  // whose branches stay: "r12"
  std::int64_t older_than_s = 0;    // of their last commit
  bool unmerged = false;            // also work that is in no other branch
  bool dry_run = false;
  std::int64_t record_age_s = 3600;  // of a workspace's record without its folder
  bool not_taken = true;             // also candidates that were not taken
  // Whether a branch of that run and age goes whatever it holds; may be empty.
  std::function<bool(const std::string& run, std::chrono::seconds age)> is_abandoned{};
  // A branch at one of these commits is judged by the commit as which its work was applied.
  std::map<std::string, std::string> applied_as{};
};

struct CleanBranch {
  std::string name;
  std::string commit;
  std::int64_t commits = 0;  // that no other branch has; not counted when another reason keeps it
  bool removed = false;      // or would be
  std::string why;           // it stays
};

// In the order of their names. REPOSITORY_INVALID, REPOSITORY_BUSY, GIT_FAILED.
[[nodiscard]] Result<std::vector<CleanBranch>> clean_branches(const CleanRequest& request);

}  // namespace ez::agents
