// Whether a merge has all tests of both its sides. What one side itself renamed, changed or dropped since the
// two parted is not asked of the merge.
//
// Threads: plain functions.
#pragma once

#include <string>
#include <vector>

#include "checks/reading/protected_paths.h"
#include "checks/reading/test_cases.h"
#include "git/workspace/git.h"

namespace ez::agents::checks {

struct MergedVersions {
  const TestFiles& base;
  const TestFiles& ours;
  const TestFiles& theirs;
  const TestFiles& merged;
};
// It fills `deleted`, `skipped` and `weakened`, with tests of the files in `edited`. Pure.
[[nodiscard]] TestChanges tests_lost_in(const MergedVersions& versions, const std::set<std::string>& edited);

// The same of a commit with two parents. GIT_FAILED.
[[nodiscard]] Result<TestChanges> tests_lost_in(const Git& git, const ProtectedPaths& paths,
                                                const std::string& merge);

}  // namespace ez::agents::checks
