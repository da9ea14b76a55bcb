// mcp install, hook install and their undoing: ez in the person's own agent or editor.
#pragma once

#include <vector>

#include "cli/session.h"

namespace ez::cli {

inline constexpr OptionSpec kHookBudgetOption{"--budget", "USD", "the most that one review may cost (3)"};
inline constexpr OptionSpec kHookAgentOption{
    "--agent", "TYPE",
    "the reviewer, or TYPE/MODEL[/EFFORT] (the first that is found); `none`: only the checks"};

[[nodiscard]] Command hook_run_command();
[[nodiscard]] std::vector<Command> mcp_install_commands();

}  // namespace ez::cli
