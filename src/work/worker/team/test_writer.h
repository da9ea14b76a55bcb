// `check: write`: before the work, another agent writes the test for it, on a branch of its own.
//
// A test fails for the right reason when it changes nothing but protected files, fails twice, and both times
// prints what its writer has announced, which the check did not print before.
#pragma once

#include "orchestration/file/check_rules.h"
#include "worker/attempt/attempt.h"

namespace ez::agents::checks {

// Succeeded with the test's commit; held for a person where `writing` asks for that; or the failure.
[[nodiscard]] protocol::TaskResult write_test(const AttemptRequest& attempt,
                                              const orchestration::TestWriting& writing);

}  // namespace ez::agents::checks
