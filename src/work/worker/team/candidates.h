// Several agents at one task, side by side, each judged by itself. Then each one's tests run on the others'
// work. Taken is, in this order: what changed something, needs no person, fails the fewest tests of the
// others, has a check that was red before, changes the fewest files.
//
// Threads: it starts and joins one for each candidate.
#pragma once

#include <string>
#include <vector>

#include "worker/attempt/attempt.h"

namespace ez::agents::checks {

// The result of the one that is taken, with the cost of all; when all fail, that of the first.
[[nodiscard]] protocol::TaskResult run_candidates(const AttemptRequest& attempt,
                                                  const protocol::WorkItem& item,
                                                  const std::vector<std::string>& types);

// Work that was not taken: its branch gets a name under which it stays for a day.
void set_aside(const AttemptRequest& attempt, const Git& git, protocol::TaskResult& result);

}  // namespace ez::agents::checks
