// The server's half of an apply: it decides what comes next (ADR 307). It starts no run, waits for none, and
// leaves the person's files and branch alone.
#pragma once

#include "jobs/apply_choice.h"

namespace ez::jobs {

// Call it again once `next` is carried out. What keeps a single job out is that job's answer, and no error.
// Without `fetch`, work that is only in a mirror is REPOSITORY_INVALID.
[[nodiscard]] Status prepare_apply(const ApiRead& get, const FetchWork& fetch, ApplyProgress& progress);

}  // namespace ez::jobs
