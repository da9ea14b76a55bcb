// What a terminal says of a job of `ez do --each`. `run` is the API's view of it.
#pragma once

#include "cli/api_port.h"

namespace ez::cli {

// "95 of 100 items are done"
[[nodiscard]] std::string items_done_text(const Value& items);
// The diff of the first agent, and the price of the rest.
[[nodiscard]] Result<std::string> first_work_text(Api& api, const std::string& run);

}  // namespace ez::cli
