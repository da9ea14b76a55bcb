// What somebody who watches a run has to be told beside the states of its tasks.
#pragma once

#include <string>

#include "base/value.h"
#include "cli/api_port.h"

namespace ez::cli {

// The last lines that an attempt printed, indented, with how to see all of it, and what usually helps.
// Empty when it printed nothing. The error with `told_code` is left out.
[[nodiscard]] std::string end_of_log_text(Api& api, const std::string& run, const std::string& task,
                                          std::int64_t attempt, const std::string& told_code = "");

// The run waits for a person who settles what went wrong (a paused task, a conflict, a used up budget), in
// itself or in runs that its tasks started, and for nothing else. Its own approvals and questions count
// only if `postponed`: otherwise whoever may decide them is somewhere else. A missing sign-in counts only
// without a terminal.
[[nodiscard]] bool stands_still(Api& api, const Value& run, bool postponed);

}  // namespace ez::cli
