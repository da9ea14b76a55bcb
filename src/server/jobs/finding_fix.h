// The job that fixes a finding of `ez review`, from what the clone remembers of it.
#pragma once

#include "jobs/job.h"

namespace ez::jobs {

struct FindingFix {
  Change change;
  bool with_changes = false;  // the reviewed change is not committed
};

// WRONG_STATE where a later review has replaced the finding, or the checkout does not have the change.
[[nodiscard]] Result<FindingFix> fix_of_finding(const std::string& folder, const std::string& key);

}  // namespace ez::jobs
