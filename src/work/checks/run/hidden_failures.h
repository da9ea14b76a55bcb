// Tests that fail in a check which ends with status 0. They count, unless the script tolerates them on
// purpose (ADR 223).
//
// Threads: any number at once.
#pragma once

#include "checks/run/run_check.h"

namespace ez::agents::checks {

// Lets `run` pass if its script expects a failure, or if nothing is worse than on the commit `before`. The
// tests stay listed as failed.
void tolerate_hidden_failures(const Job& job, std::string_view script, const std::string& before,
                              CheckRun& run);

}  // namespace ez::agents::checks
