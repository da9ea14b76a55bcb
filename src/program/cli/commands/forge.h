// What the commands of `ez forge` and `ez tracker` share.
#pragma once

#include "cli/session.h"

namespace ez::cli {

// One line of `ez doctor`, and its advice.
void print_finding(std::ostream& out, const Value& finding);
// Prints {healthy, findings}, as JSON with --json, and gives the exit status.
int print_findings(Session& session, const Arguments& arguments, const Value& report);

// POST /v1/forges/check. An older server is asked without the purpose.
[[nodiscard]] Result<Value> check_repository_for(Api& api, const char* purpose, const std::string& address,
                                                 bool needs_writers);

// Asks for the token, and completes and posts `body`. `next`: the command that is suggested afterwards.
[[nodiscard]] Result<int> connect_forge(Session& session, const Arguments& arguments, Value body,
                                        const std::string& next);
// Sets `states` of a trigger's source from --move.
[[nodiscard]] Status read_ticket_moves(const Arguments& arguments, Value& source);
inline constexpr const char* kMoveHelp =
    "where a ticket goes at started, review, done or failed; several times";

[[nodiscard]] std::vector<Command> forge_commands();
[[nodiscard]] Command forge_try_command();
[[nodiscard]] Command forge_watch_command();
[[nodiscard]] Command tracker_add_command();
[[nodiscard]] Command tracker_watch_command();

}  // namespace ez::cli
