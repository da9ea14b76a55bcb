// The state of each run's latest apply, as a file in <data>/applies (docs/formats/results.md). It is only
// shown, and decides nothing, so a failure to write it is ignored. Any thread or process.
#pragma once

#include "jobs/apply_progress.h"

namespace ez::jobs {

// A phase that is under way counts only as long as this process lives. `kept`: the jobs whose end an earlier
// call has written.
void keep_apply_states(const std::string& data, const ApplyProgress& progress,
                       std::vector<std::size_t>& kept);
// The schema `ApplyState`, or null. A question about dropped lines lapses when their files change.
[[nodiscard]] Value read_apply_state(const std::string& data, const std::string& run);
// For all runs that show it.
void forget_apply_state(const std::string& data, const std::string& run);

}  // namespace ez::jobs
