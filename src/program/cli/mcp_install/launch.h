// How a host has to start `ez mcp serve` so that it finds what `ez` finds in this shell.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "cli/arguments.h"
#include "cli/mcp_install/host.h"

namespace ez::cli::mcp_install {

struct Launch {
  std::string command;                                       // absolute: an editor's PATH is not the shell's
  std::vector<std::pair<std::string, std::string>> options;  // {"--data", "/srv/ez"}
  std::vector<std::string> variables;                        // names; values are never written

  // The arguments of an existing entry (or none), with these options added or replaced.
  [[nodiscard]] std::vector<std::string> arguments(std::vector<std::string> present) const;
};

// INVALID_ARGUMENT: a path or an option that the host would not pass on as it is. IO_FAILED.
[[nodiscard]] Result<Launch> launch_for(const Host& host, const Arguments& arguments);

}  // namespace ez::cli::mcp_install
