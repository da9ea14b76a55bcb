// `ez up --cluster`: one process that follows and leads by turns. Its address and its worker stay; to lead it
// starts the whole server as after a crash, from the newest snapshot and the log behind it.
#pragma once

#include <functional>
#include <memory>

#include "app/cluster/role.h"
#include "cli/ports.h"
#include "cli/signals.h"

namespace ez::app {

class Leadership;

// The parts of a single server that a member has too.
struct NodeParts {
  std::string address;  // to listen on
  std::uint16_t port = 0;
  std::function<std::string(std::uint16_t port)> own_url;
  std::function<Result<std::unique_ptr<Role>>(const cli::ServeOptions&, Leadership&)> lead;
  std::function<std::vector<std::string>(const cli::ServeOptions&, const std::string& url)> agent_command;
  std::function<void(const std::string& url)> ready;
};

// Until a signal comes. A store that is away ends only a member that has never been ready.
[[nodiscard]] Status serve_as_member(cli::ServeOptions options, const NodeParts& parts,
                                     cli::StopSignals& signals);

}  // namespace ez::app
