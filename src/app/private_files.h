// The files of a server that may hold credentials, wherever they lie; no task may see them.
#pragma once

#include <string>
#include <vector>

#include "cli/ports.h"

namespace ez::app {

// Its configuration files, the key files that its options name, and those that the configuration names. All
// are absolute and exist. A configuration that cannot be read adds nothing: its reader reports that.
[[nodiscard]] std::vector<std::string> private_files_of(const cli::ServeOptions& options);

}  // namespace ez::app
