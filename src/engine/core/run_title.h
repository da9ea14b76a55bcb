// What a run is about, in one line. Pure.
#pragma once

#include <string>

#include "core/run.h"

namespace ez::core {

// Plain text of at most 120 characters; empty when the run has only its workflow's name.
// docs/runs/start-and-watch.md lists the sources.
[[nodiscard]] std::string run_title(const Run& run);

}  // namespace ez::core
