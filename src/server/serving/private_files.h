// The files of a server that may hold credentials, wherever they lie; no task may see them.
#pragma once

#include <string>
#include <vector>

#include "config/options.h"

namespace ez::serving {

// Its configuration files, the key files that its options name, and those that the configuration names. All
// are absolute and exist. A configuration that cannot be read adds nothing: its reader reports that.
[[nodiscard]] std::vector<std::string> private_files_of(const config::ServeOptions& options);

}  // namespace ez::serving
