// What a server says at its start about the runs that go on with it.
#pragma once

#include <string>

#include "core/state.h"

namespace ez::app {

// A line for each of the first runs that have work for an agent; empty: none.
[[nodiscard]] std::string revived_runs_text(const core::State& state);

}  // namespace ez::app
