// What adding the stop hook to Claude Code, or removing it, would change. As setup.h, without a skill.
#pragma once

#include "cli/mcp_install/setup.h"

namespace ez::cli::mcp_install {

inline constexpr int kHookTimeoutSeconds = 600;

// With the settings file that has the hooks. INVALID_ARGUMENT for any other program.
[[nodiscard]] Result<Host> find_hook_host(std::string_view name);
[[nodiscard]] Result<Setup> plan_hook_install(const Host& host, const Launch& launch);
[[nodiscard]] Result<Setup> plan_hook_uninstall(const Host& host);

}  // namespace ez::cli::mcp_install
