// `ez up --cluster`: one process that follows and leads by turns. Its address and its worker stay; to lead it
// starts the whole server as after a crash, from the newest snapshot and the log behind it.
#pragma once

#include <functional>
#include <memory>

#include "base/stop_signals.h"
#include "config/options.h"
#include "models/config/config.h"
#include "serving/cluster/role.h"

namespace ez::serving {

class Leadership;

// The parts of a single server that a member has too.
struct NodeParts {
  std::string address;  // to listen on
  std::uint16_t port = 0;
  std::function<std::string(std::uint16_t port)> own_url;
  std::function<Result<std::unique_ptr<Role>>(const config::ServeOptions&, Leadership&)> lead;
  std::function<std::vector<std::string>(const config::ServeOptions&, const std::string& url)> agent_command;
  std::function<Result<std::vector<std::string>>(const config::ServeOptions&, const models::ModelsConfig&)>
      served_types;
  // Write and remove the file by which commands find this member.
  std::function<Status(const config::ServeOptions&, const std::string& url)> announce;
  std::function<void(const config::ServeOptions&)> withdraw;
  std::function<void(const std::string& url)> ready;
};

// Until a signal comes. A store that is away ends only a member that has never been ready.
[[nodiscard]] Status serve_as_member(config::ServeOptions options, const NodeParts& parts,
                                     StopSignals& signals);

}  // namespace ez::serving
