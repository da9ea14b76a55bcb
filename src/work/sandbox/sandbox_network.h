// The machine's network as one sandbox has it for itself: everything can be reached, and no port is shared
// with another task.
//
// slirp4netns carries what leaves; it runs outside, with this worker's rights and no more. What others serve
// on the machine's loopback is there at the same ports (port_relay.h; TCP only).
//
// Threads: open() from the thread that starts the sandbox, before its command runs; the destructor ends all
// connections.
#pragma once

#include <sys/types.h>

#include <memory>
#include <string>

#include "base/result.h"

namespace ez::agents {

class SandboxNetwork {
 public:
  // Whether this machine can do it; otherwise sandboxes share its network, ports and all. The reason in one
  // sentence, with the way out; empty: it can.
  [[nodiscard]] static std::string why_not();

  // In the network of that process, which has to be one of its own. SANDBOX_UNAVAILABLE; from then on
  // why_not() gives the reason. `services`: as for PortRelay::share_loopback().
  [[nodiscard]] static Result<std::unique_ptr<SandboxNetwork>> open(pid_t inside, pid_t services);
  ~SandboxNetwork();

  // /etc/resolv.conf inside, made of the machine's: names that a server on its loopback looks up.
  [[nodiscard]] static std::string resolver_file(const std::string& of_machine);

 private:
  class Impl;
  explicit SandboxNetwork(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace ez::agents
