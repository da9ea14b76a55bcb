// Where a project's CI gives no tests that can run here: shows the guessed command, and asks about it once.
#pragma once

#include "cli/session.h"

namespace ez::cli {

// About the tests of that commit. True: the person has named another command. IO_FAILED, CALL_CANCELLED.
[[nodiscard]] Result<bool> settle_guess(std::ostream& out, const std::string& top, const std::string& commit,
                                        bool may_ask, bool only_with_ci = false);

}  // namespace ez::cli
