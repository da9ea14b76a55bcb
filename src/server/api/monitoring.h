// Alerts, silences, the server's log, and the report over a period. Internal to api/.
#pragma once

#include "api/context.h"

namespace ez::api {

void add_monitoring_routes(Router& router, Context& context);

// "alerts" and "telemetry", for a caller who may see all namespaces.
void add_monitoring_status(Context& context, const Deferred& answer, Value& status);

}  // namespace ez::api
