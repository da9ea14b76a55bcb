// `ez logs --search`: a text in what attempts printed, and in the server's log for those who may read it.
#pragma once

#include "cli/session.h"

namespace ez::cli {

// Exit status 1 when nothing was found.
[[nodiscard]] Result<int> search_logs(Session& session, Api& api, const Arguments& arguments);

}  // namespace ez::cli
