// The compilers' caches that a slow run on a job's base has filled, for later runs of its check and for
// agents. They lie among the prepared environments, and share their budget. Both copies are made in the
// sandbox; a failure costs only time.
//
// Threads: of the Workplace.
#pragma once

#include "workplace/workplace.h"

namespace ez::agents::checks {

// Replaces what was kept for that script.
void keep_build_cache(Workplace& place, std::string_view script);
// Only into a descendant of the commit whose code has filled it.
void bring_build_cache(Workplace& place, std::string_view script);

}  // namespace ez::agents::checks
