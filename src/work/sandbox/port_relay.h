// Ports of a sandbox's own network whose TCP connections are carried, byte by byte, to addresses outside.
//
// A listening socket is made inside the sandbox's network namespace (a helper process enters it and hands the
// socket back), but served by a thread of the worker. So nothing of ours runs inside, a port is open before
// the command starts, and what is behind it cannot be chosen from inside.
//
// Bounds: max_connections at once, further ones are closed; two buffers (environments/relay.h) for each.
// Threads: the constructor, open() and the destructor from one thread; the destructor ends all connections.
#pragma once

#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/types.h>

#include <compare>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <set>

#include "base/place_door.h"
#include "base/result.h"

namespace ez::agents {

// A TCP port of loopback.
struct LocalPort {
  std::uint16_t port = 0;
  bool six = false;  // of IPv6
  auto operator<=>(const LocalPort&) const = default;
};

struct RelayTarget {
  sockaddr_storage address{};
  socklen_t size = 0;
};

[[nodiscard]] RelayTarget address_of(const LocalPort& port, const PlaceDoor& network = {});

class PortRelay {
 public:
  explicit PortRelay(std::size_t max_connections);
  ~PortRelay();
  PortRelay(const PortRelay&) = delete;
  PortRelay& operator=(const PortRelay&) = delete;

  // In the network of that process, which has to be one of its own. Once. SANDBOX_UNAVAILABLE.
  [[nodiscard]] Status enter(pid_t inside);
  // Relays this port of IPv4 there. Either this or share_loopback(), once, after enter().
  // SANDBOX_UNAVAILABLE.
  [[nodiscard]] Status open(std::uint16_t port, const RelayTarget& target);
  // What somebody serves on this machine's loopback is served at the same port of the loopback inside, also
  // what begins later (about a second). A port that is taken inside is left alone. Loopback has to be up
  // inside. `services`: a process whose loopback is served likewise, and comes first; 0: none.
  [[nodiscard]] Status share_loopback(pid_t services);

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

// Where somebody listens and loopback reaches him, in the network of that process; 0: of this one.
[[nodiscard]] std::set<LocalPort> listening_ports(pid_t process);

}  // namespace ez::agents
