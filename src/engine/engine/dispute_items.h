// What workers are told of a goal's disputes (docs/reference/worker-api.md).
#pragma once

#include "core/run.h"

namespace ez::engine {

// The ids of the requirements whose checks this task may dispute.
[[nodiscard]] Value::List disputable_checks(const core::Run& run, std::uint32_t task);
[[nodiscard]] Value arbiter_request(const core::Run& run, std::uint32_t task);

}  // namespace ez::engine
