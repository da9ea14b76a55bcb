// A door from a sandbox without network to the model gateway, and to nothing else: a port of the sandbox's
// own loopback whose connections are carried to one address outside (port_relay.h).
//
// Bounds: kMaxDoorConnections at once, further ones are closed.
// Threads: open() from the thread that starts the sandbox, before its command runs; the destructor ends all
// connections.
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

#include "base/result.h"

namespace ez::agents {

inline constexpr std::uint16_t kDoorPort = 17'878;
inline constexpr std::uint16_t kMcpDoorPort = 17'879;    // to the MCP servers of the task (mcp/mcp_bridge.h)
inline constexpr std::uint16_t kProxyDoorPort = 17'880;  // to the hosts of its type (environments/egress.h)
inline constexpr std::size_t kMaxDoorConnections = 64;

class GatewayDoor {
 public:
  // `url`: "http://HOST[:PORT]", whose host is looked up now; `port`: the door's own, inside. Errors:
  // GATEWAY_MISSING (the address).
  [[nodiscard]] static Result<std::unique_ptr<GatewayDoor>> to(const std::string& url,
                                                               std::uint16_t port = kDoorPort);
  ~GatewayDoor();

  // In the network of that process, which has to be one of its own. Once. SANDBOX_UNAVAILABLE.
  [[nodiscard]] Status open(pid_t inside);
  // What it is called inside.
  [[nodiscard]] static std::string url();

 private:
  class Impl;
  explicit GatewayDoor(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace ez::agents
