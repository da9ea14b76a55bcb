// The proxy of an agent on a subscription: it reaches the hosts that its type names (`hosts`), encrypted, and
// those of its task's list. So a task needs no network of its own for its agent to talk to the agent's
// vendor.
#pragma once

#include <sys/types.h>

#include <memory>
#include <string>
#include <vector>

#include "environments/egress.h"
#include "environments/host_record.h"
#include "orchestration/agent_types/agent_types.h"
#include "runners/programs/call_gate.h"
#include "workplace/workplace.h"

namespace ez::agents {

// At kProxyDoorPort in the network of that process. `vendor` learns whether the type's hosts answer, and
// `gate`, which may be null, holds the requests to them. Both outlive the proxy. SANDBOX_UNAVAILABLE,
// INVALID_ARGUMENT.
[[nodiscard]] Result<std::unique_ptr<environments::Egress>> serve_agent_proxy(
    Workplace& place, const orchestration::AgentType& type, pid_t inside, environments::HostRecord& vendor,
    CallGate* gate);

// Variables that name the task's proxy name this one instead: the agent may read any of them. Loopback,
// where ez's tools are, is exempt.
void use_agent_proxy(SandboxSpec& spec);

}  // namespace ez::agents
