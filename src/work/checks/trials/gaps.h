// Which parts of work that passes its check are untested (docs/workflows/checks.md).
//
// Threads: of the Workplace.
#pragma once

#include "checks/trials/judged_work.h"

namespace ez::agents::checks {

struct Gaps {
  std::string summary;  // empty: none was found
  std::string details;
  std::size_t hunks = 0;  // in all
};

// Adds evidence and remarks to `judged`, and for `proof: strong` flags. It cannot make the work fail.
// `earlier`: what was found in the last version of this work, which is tried first.
[[nodiscard]] Gaps find_gaps(const Workplace& place, const orchestration::CheckRules& rules,
                             const WorkChanges& changes, const Gaps& earlier, JudgedWork& judged);

}  // namespace ez::agents::checks
