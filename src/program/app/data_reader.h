// A data directory that no server runs on, as the commands see a server: everything that can be read, and
// nothing changes.
#pragma once

#include <memory>
#include <string>

#include "base/result.h"
#include "cli/api_port.h"

namespace ez::app {

// Reads the log and opens history, blobs and logs; whoever starts a server meanwhile is not in the way.
// Errors: DATA_DIR_LOCKED (a server is starting, running or ending), those of damaged files.
[[nodiscard]] Result<std::unique_ptr<cli::Api>> read_data(const std::string& data,
                                                          const std::string& version);

}  // namespace ez::app
