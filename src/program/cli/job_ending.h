// What `ez do` says last: the agent's summary, the size of the diff, the verdict, the cost and what comes
// next.
#pragma once

#include <string>

#include "base/result.h"
#include "base/value.h"
#include "cli/api_port.h"

namespace ez::cli {

// `view`: of the run, with its tasks. `verify`: the check, if it is known. `says_merge`: it ends with
// the command that takes the branch over.
[[nodiscard]] Result<std::string> do_ending_text(Api& api, const Value& view, const std::string& verify,
                                                 bool says_merge);

}  // namespace ez::cli
