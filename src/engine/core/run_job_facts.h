// A run as a part of a job. Pure.
#pragma once

#include "core/run.h"
#include "orchestration/job_facts.h"

namespace ez::core {

[[nodiscard]] bool belongs_to_job(const Run& run);
[[nodiscard]] orchestration::JobFacts job_facts(const Run& run);
// run_digest() with those facts, as history keeps it.
[[nodiscard]] Value stored_digest(const Run& run);

}  // namespace ez::core
