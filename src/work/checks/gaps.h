// Which parts of work that passes its check are untested (docs/workflows/checks.md).
//
// Threads: of the Workplace.
#pragma once

#include "checks/examination.h"

namespace ez::agents::checks {

struct Gaps {
  std::string summary;  // empty: none was found
  std::string details;
  std::size_t hunks = 0;  // in all
};

// Adds evidence and remarks to `examined`, and for `proof: strong` doubts. It cannot make the work fail.
// `earlier`: what was found in the last version of this work, which is tried first.
[[nodiscard]] Gaps find_gaps(const Workplace& place, const orchestration::CheckRules& rules,
                             const WorkChanges& changes, const Gaps& earlier, Examination& examined);

}  // namespace ez::agents::checks
