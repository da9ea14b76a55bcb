// What installing ez into a host, or removing it, would change. Reads files and writes none.
// Errors: INVALID_ARGUMENT for broken settings, or another server that is named ez; IO_FAILED.
#pragma once

#include <cstdint>

#include "cli/mcp_install/file_change.h"
#include "cli/mcp_install/host.h"
#include "cli/mcp_install/launch.h"

namespace ez::cli::mcp_install {

struct Setup {
  FileChange settings;
  FileChange skill;
  FileChange receipt;
  std::int64_t folders_to_remove = 0;  // above the skill, where they are empty

  [[nodiscard]] bool changes() const { return settings.changes() || skill.changes() || receipt.changes(); }
};

[[nodiscard]] Result<Setup> plan_install(const Host& host, const Launch& launch);
[[nodiscard]] Result<Setup> plan_uninstall(const Host& host);

}  // namespace ez::cli::mcp_install
