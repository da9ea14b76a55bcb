// A run's review in the terminal: the findings first, each with its lines, then the files.
#pragma once

#include "cli/session.h"

namespace ez::cli {

// On a terminal, a screen with keys, which carries out the person's decision. With --plain or without a
// terminal, bounded text. `arguments` name the server, which need not run. The exit status is that of the
// decision, and 0 without one, whatever the verdict is.
[[nodiscard]] Result<int> show_review(Session& session, const Arguments& arguments, const std::string& run);
// False for a run that has changed no file.
[[nodiscard]] Result<bool> has_review_screen(Session& session, const Arguments& arguments,
                                             const std::string& run);

}  // namespace ez::cli
