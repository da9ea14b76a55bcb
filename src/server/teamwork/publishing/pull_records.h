// Keeps the lasting records of a run's pull requests up to date. It makes no call to the forge. Blocks.
#pragma once

#include "teamwork/outcomes/outcome_watch.h"
#include "teamwork/publishing/publication.h"

namespace ez::teamwork {

// Call it before the run is told anything. Errors: those of the engine, GIT_FAILED.
[[nodiscard]] Status record_pulls(const Ports& ports, OutcomeWatch& outcomes, const Publication& publication);

}  // namespace ez::teamwork
