// Tells a background server that another command started about this command's environment, so that the work
// uses its tools and keys (ADR 230).
#pragma once

#include <ostream>

#include <string>
#include <vector>

#include "cli/ports.h"

namespace ez::cli {

// What the worker has to serve and to show.
struct WorkerNeeds {
  std::vector<std::string> agent_types;  // empty: those that work here
  std::vector<std::string> shown;
};

// Does nothing for any other server.
void use_own_shell(Api& api, const config::Endpoint& endpoint, const Ports& ports, const WorkerNeeds& needs,
                   std::ostream& err);

}  // namespace ez::cli
