// What other endpoints add to traces. Internal to api/.
#pragma once

#include "api/context.h"
#include "api/work_request.h"
#include "models/gateway/gateway.h"

namespace ez::api {

void add_trace_routes(Router& router, Context& context);

// Before the results are proposed, so that they are there when the run ends.
void trace_steps(Context& context, const std::vector<WorkBody::Steps>& steps);
void trace_call(Context& context, const Request& request, models::CallRequest& call);
[[nodiscard]] bool takes_agent_spans(const Context& context);

}  // namespace ez::api
