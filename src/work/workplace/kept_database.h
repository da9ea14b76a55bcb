// PostgreSQL's files after a `migrate` that names its inputs, kept beside the environments (ADR 341).
//
// Threads: of the workplace.
#pragma once

#include "workplace/workplace.h"

namespace ez::agents {

// Starts the place's `services`, each on a copy of its kept database where there can be one. `is_untouched`:
// no command has run in the workspace, so a database that is not kept yet is made here.
[[nodiscard]] Status start_on_kept_databases(Workplace& place, ServicesResponse& services, bool is_untouched);
// After that: whether the service's migrations have been applied.
[[nodiscard]] bool has_kept_database(const Workplace& place, const orchestration::Service& service);

}  // namespace ez::agents
