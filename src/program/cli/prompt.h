// Questions to the person at the terminal. Without a terminal the answers are the lines of standard input.
// Errors: INVALID_ARGUMENT when there is no answer; CALL_CANCELLED.
#pragma once

#include <ostream>
#include <string>

#include "base/result.h"

namespace ez::cli {

[[nodiscard]] Result<std::string> prompt_line(std::ostream& err, const std::string& what);
// Asks "question [y/N]". Anything but y or yes is no.
[[nodiscard]] bool prompt_yes(std::ostream& out, const std::string& question);
// What is typed is not shown.
[[nodiscard]] Result<std::string> prompt_secret(std::ostream& err, const std::string& what);
// A terminal is asked twice.
[[nodiscard]] Result<std::string> prompt_new_password(std::ostream& err);

}  // namespace ez::cli
