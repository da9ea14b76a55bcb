// The loopback that all commands of one attempt, or of one setup, share with its services, and the proxy on
// it that leads to the hosts of a list (environments/egress.h).
//
// Threads: immutable after open().
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "environments/egress.h"
#include "environments/place.h"
#include "sandbox/sandbox.h"
#include "workplace/job/log_spool.h"

namespace ez::agents {

inline constexpr std::uint16_t kListProxyPort = 17'881;

class SharedNetwork {
 public:
  // `door`: of the workspace's place; where that has none, one is made. Rules that allow nothing get no
  // proxy; their site is this process's. `log` outlives it; `observe` gets its lines too.
  // SANDBOX_UNAVAILABLE, INVALID_ARGUMENT.
  [[nodiscard]] static Result<SharedNetwork> open(const PlaceDoor& door, environments::EgressRules rules,
                                                  LogSpool& log,
                                                  const environments::Egress::Report& observe = {});
  // For a command whose variables are complete.
  void join(SandboxSpec& spec) const;

 private:
  std::optional<environments::Place> own_;
  std::unique_ptr<environments::Egress> proxy_;
  std::vector<std::unique_ptr<environments::Egress>> registries_;  // at their addresses on loopback
  std::string authorities_, java_authorities_;
  bool has_own_authority_ = false;  // that of the registries' proxy is among them
};

}  // namespace ez::agents
