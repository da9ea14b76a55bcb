// The sections `autoscaling` and `health` of agents.yaml (docs/operate/scaling.md).
#pragma once

#include <string>
#include <vector>

#include "fleet/keeper.h"
#include "orchestration/agent_types/agent_types.h"

namespace ez::healing {

struct Machine {
  std::vector<std::string> ssh;        // the command up to its destination; empty: this machine
  std::vector<std::string> command;    // `ez agent` and its way to the server, on another machine
  std::vector<std::string> arguments;  // the user's
};

struct PoolConfig {
  std::string name;
  std::string type;
  std::vector<std::string> capabilities;
  fleet::ScalePolicy policy;
  std::int64_t drain_ms = 0;
  std::vector<fleet::Site> sites;
  std::vector<Machine> machines;  // of each site
};

struct Config {
  orchestration::AgentTypes types;
  std::vector<PoolConfig> pools;
  bool set_aside = false;  // also agents of no pool
};

// A file that is not there says nothing. AGENT_TYPES_INVALID with line and column.
[[nodiscard]] Result<Config> load_config(const std::string& path);

}  // namespace ez::healing
