// OpenTelemetry's standard variables (docs/operate/telemetry.md). telemetry.yaml is read over what they say.
#pragma once

#include "observability/config.h"

namespace ez::observability {

// A variable that cannot be used is named in `config.ignored`: it may be meant for another program.
void read_otel_variables(Config& config, bool with_exporters);

}  // namespace ez::observability
