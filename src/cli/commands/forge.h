// What the commands of `ez forge` share.
#pragma once

#include "cli/session.h"

namespace ez::cli {

// One line of `ez doctor`, and its advice.
void print_finding(std::ostream& out, const Value& finding);
// Prints {healthy, findings}, as JSON with --json, and gives the exit status.
int print_findings(Session& session, const Arguments& arguments, const Value& report);

[[nodiscard]] std::vector<Command> forge_commands();
[[nodiscard]] Command forge_try_command();
[[nodiscard]] Command forge_watch_command();

}  // namespace ez::cli
