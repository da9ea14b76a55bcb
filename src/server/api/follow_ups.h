// POST /v1/runs/{run}/follow-ups: continues a job of `ez do` that has ended or waits for a person.
#pragma once

#include "api/context.h"

namespace ez::api {

void add_follow_up_routes(Router& router, Context& context);

}  // namespace ez::api
