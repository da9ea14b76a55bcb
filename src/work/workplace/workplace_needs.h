// Runs the migrations of a service. Threads: of the workplace.
#pragma once

#include "workplace/workplace.h"

namespace ez::agents {

// What they write into the tree is undone. ENVIRONMENT_FAILED, with the end of their output.
[[nodiscard]] Status run_migrations(Workplace& place, const orchestration::Service& service,
                                    SandboxSpec spec);

}  // namespace ez::agents
