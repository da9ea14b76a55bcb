// The lists of commands, and what somebody may have meant
// who typed something else. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cli/session.h"

namespace ez::cli {

// `ez --help`: the everyday commands, within 24 lines of 80 columns.
[[nodiscard]] std::string_view short_help();

// `ez help --all`. Each command, or group of commands such as `queue`, is on one line.
[[nodiscard]] std::string help_text(const std::vector<Command>& commands);

// `ez help CODE`: that error's section of the reference, without markup. Empty: there is no such code.
[[nodiscard]] std::string error_help(std::string_view code);

// docs/reference/errors.md, which the build embeds.
[[nodiscard]] std::string_view error_reference_text();

// What a group of commands is for: "Messages: publish, take, watch, and topics".
[[nodiscard]] std::string group_summary(std::string_view group);

// The command (or the option) that comes nearest to `word`, also by what other tools call it; empty: none
// does.
[[nodiscard]] std::string_view meant_command(std::string_view word,
                                             const std::vector<std::string_view>& known);

}  // namespace ez::cli
