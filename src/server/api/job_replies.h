// POST /v1/runs/{run}/reply: a person's message to the author of a job, whatever its state. The request is
// answered only once an attempt or a new run is certain to take the message (ADR 309).
#pragma once

#include "api/context.h"

namespace ez::api {

void add_job_reply_routes(Router& router, Context& context);

}  // namespace ez::api
