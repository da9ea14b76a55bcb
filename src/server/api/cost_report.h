// GET /v1/costs/report: what the runs that started in a period cost, by day, person and repository.
#pragma once

#include "api/context.h"

namespace ez::api {

[[nodiscard]] Status report_costs(Context& context, Request& request, const DeferredPtr& answer);

}  // namespace ez::api
