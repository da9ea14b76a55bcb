// The review of a run, and the decisions on its work (ADR 255).
#pragma once

#include "api/context.h"

namespace ez::api {

// Call it after the other routes that act on runs have been added.
void add_review_routes(Router& router, Context& context);

}  // namespace ez::api
