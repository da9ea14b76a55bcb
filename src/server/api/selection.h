// The choice of agents in the API: scores, forecasts, and what starts of runs and workers say about it.
#pragma once

#include "api/context.h"
#include "base/fields.h"

namespace ez::api {

void add_selection_routes(Router& router, Context& context);

// `optimizer`, `agent`, `cost_budget` and `deadline`.
void read_run_terms(Fields& fields, core::pb::StartRun& start);
// Only `cost_budget` and `deadline`.
void read_run_limits(Fields& fields, core::pb::StartRun& start);
// Whether they allow more than the workflow does.
[[nodiscard]] bool raises_budget(const core::pb::StartRun& start, const orchestration::Workflow& workflow);

// `models` and `own_account`: those that the worker can use here, with their ratings and prices.
void read_offers(const Context& context, Fields& fields, core::pb::RegisterAgent& agent);

}  // namespace ez::api
