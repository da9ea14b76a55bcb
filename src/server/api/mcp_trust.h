// A person's trust in the .mcp.json of a repository: give, list, revoke, and pass on to workers.
#pragma once

#include "api/context.h"
#include "protocol/work_item.h"

namespace ez::api {

void add_mcp_trust_routes(Router& router, Context& context);

// Sets `instructions.mcp_trust` of an agent's task on one repository.
void add_mcp_trust(const Context& context, protocol::WorkItem& item);

}  // namespace ez::api
