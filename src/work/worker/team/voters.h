// The voters of one attempt at work: colleagues (checks/plan/colleagues.h) that cannot see each other. They
// share a repository, so nothing is checked or committed before the last one has stopped working.
#pragma once

#include "orchestration/collaboration/vote.h"
#include "worker/attempt/attempt.h"

namespace ez::agents {

struct Voter {
  protocol::WorkItem item;
  protocol::TaskResult result;
  bool stalled = false;
  std::size_t arrival = 0;  // so many had answered before it
};

// Each of the quorum's agents does `item`. `commit`: what an item that only reads looks at.
[[nodiscard]] std::vector<Voter> hear_voters(const AttemptRequest& attempt,
                                             const orchestration::vote::Quorum& quorum,
                                             const protocol::WorkItem& item, const std::string& commit);

}  // namespace ez::agents
