// Which checks of a goal's other requirements a merge runs (ADR 260).
#pragma once

#include <span>

#include "core/state.h"

namespace ez::engine {

// What every merge runs, as one script: the project's tests. Where merges take no sample, also the checks of
// all requirements that hold, and of those that the tasks `ahead` complete.
[[nodiscard]] std::string requirement_checks(const core::Run& run, std::span<const std::uint32_t> ahead);

struct CheckSample {
  Value::List checks;  // for the `goal` of its item; empty: there is nothing to run
  std::string script;  // the same checks, for an agent and for a worker that does not know that role
};
// What the merge of the tasks `own` runs besides.
[[nodiscard]] CheckSample check_sample(const core::Run& run, std::span<const std::uint32_t> own,
                                       std::span<const std::uint32_t> ahead);

}  // namespace ez::engine
