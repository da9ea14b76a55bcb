// Step: tells people of the hosts that an agent could not reach.
#pragma once

#include "workplace/agent_network.h"

namespace ez::agents {

// Names them in the result, with the way to allow them. Where a person is there and `may_ask`, a failure that
// they may explain becomes a question; the next attempt has what was allowed.
void report_refused_hosts(const Job& job, const AgentNetwork& network, bool may_ask,
                          protocol::TaskResult& result);

}  // namespace ez::agents
