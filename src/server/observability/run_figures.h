// What the record of a finished run says about its work; metrics and the report count alike. Pure.
#pragma once

#include <vector>
#include "core/run.h"

namespace ez::observability {

struct RunFigures {
  std::int64_t attempts = 0;
  std::int64_t failed_attempts = 0;
  std::int64_t kept_ms = 0;            // of attempts that succeeded
  std::int64_t discarded_ms = 0;       // of those that failed or were cancelled
  std::vector<std::int64_t> merge_ms;  // of each merged task, from when it first could run
};

[[nodiscard]] RunFigures run_figures(const core::Run& run);

}  // namespace ez::observability
