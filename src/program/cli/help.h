// `ez --help`: all commands, in the groups in which people look for them, and what somebody may have meant
// who typed something else. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cli/session.h"

namespace ez::cli {

// The whole text. Each command, or group of commands such as `queue`, is on one line.
[[nodiscard]] std::string help_text(const std::vector<Command>& commands);

// What a group of commands is for: "Messages: publish, take, watch, and topics".
[[nodiscard]] std::string group_summary(std::string_view group);

// The command (or the option) that comes nearest to `word`, also by what other tools call it; empty: none
// does.
[[nodiscard]] std::string_view meant_command(std::string_view word,
                                             const std::vector<std::string_view>& known);

}  // namespace ez::cli
