// Runs colleagues (checks/plan/colleagues.h): each is an attempt of its own under the same lease.
#pragma once

#include "checks/plan/colleagues.h"
#include "worker/attempt/attempt.h"

namespace ez::agents::checks {

// The item, done by its agent type. `commit`: what one that only reads looks at.
[[nodiscard]] protocol::TaskResult run_colleague(const AttemptRequest& attempt,
                                                 const protocol::WorkItem& item,
                                                 const std::string& commit = "");
// As AskColleague. The best are served types of another vendor than the author's, then types of another
// vendor that need only the gateway, other served types, and the author's own.
[[nodiscard]] protocol::TaskResult ask_colleague(const AttemptRequest& attempt, const std::string& type,
                                                 protocol::WorkItem& item, const std::string& commit = "");

}  // namespace ez::agents::checks
