// ez compare --history: agents repeat commits of the repository here, and the commits' tests judge them.
#pragma once

#include "cli/session.h"

namespace ez::cli {

[[nodiscard]] Result<int> compare_on_history(Session& session, const Arguments& arguments);

}  // namespace ez::cli
