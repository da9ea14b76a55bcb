// The command line with which a server starts a worker.
#pragma once

#include <string>
#include <vector>

#include "config/options.h"

namespace ez::app {

[[nodiscard]] std::vector<std::string> named_agent_command(const std::string& url,
                                                           const config::ServeOptions& options,
                                                           const std::string& name);
// Of the server's own worker.
[[nodiscard]] std::vector<std::string> agent_command(const config::ServeOptions& options,
                                                     const std::string& url);

}  // namespace ez::app
