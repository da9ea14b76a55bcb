// Whether the tests that passed on a branch, or in a change that was merged into it, still run.
//
// Threads: any number at once.
#pragma once

#include "checks/judge/merged_check.h"

namespace ez::agents::checks {

// Of a check that has passed. It fails if tests are gone that no single change removed. Tests that an agent
// removed without a protected check seeing it are only listed.
void compare_kept_tests(const Job& job, const MergedRequest& request, MergedCheck& check);

// The tests of `work` that a joint check has passed. While a merge keeps them all, compare_kept_tests() does
// not run the suite on that commit.
void remember_joint_tests(const Job& job, const Git& git, const std::string& work, const CheckRun& run);

}  // namespace ez::agents::checks
