// What the views of a run show besides its logged state.
#pragma once

#include "api/context.h"

namespace ez::api {

// While the log is full, a copy that waits for the disk (core/outage.h).
[[nodiscard]] Cow<core::Run> with_unlogged_outage(const Context& context, const Cow<core::Run>& run);

}  // namespace ez::api
