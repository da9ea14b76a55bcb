// What a job gets where its request says nothing, by the kind of work and by who asks (ADR 304). Pure.
#pragma once

#include "jobs/job.h"

namespace ez::jobs {

struct Defaults {
  std::int64_t budget_microusd = 0;  // 0: no limit
  bool review = false;               // a reviewer probes changes to code
  bool registries = false;           // its agents reach the package registries
  bool asks_for_hosts = false;       // a refused host becomes a question
  bool asks_after_first = false;     // a person approves the first agent's work and the price of the rest
};

[[nodiscard]] Defaults defaults_of(const Request& request);

}  // namespace ez::jobs
