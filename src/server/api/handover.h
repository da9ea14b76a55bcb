// What a person can do with the merged work of a run: start its product, and merge it.
#pragma once

#include "core/run.h"

namespace ez::api {

struct Services;

// The API's Handover. Reads the repository as it is now. The branch of an ended goal catches up if it can.
[[nodiscard]] Result<Value> handover_view(const Services& services, const core::Run& run);

}  // namespace ez::api
