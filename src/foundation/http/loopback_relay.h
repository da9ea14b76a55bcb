// LoopbackRelay: a port of the loopback whose requests go on to one server, for programs that cannot be
// taught its authority, its path or the proxy. It adds no credential.
//
// A thread for each connection, at most max_connections; further ones are closed. The destructor ends all.
#pragma once

#include <atomic>
#include <list>
#include <memory>
#include <string>
#include <thread>

#include "http/listener.h"
#include "http/wire.h"

namespace ez::http {

class LoopbackRelay {
 public:
  // Of the options count server, tls, proxy, connect_timeout and max_connections. INVALID_ARGUMENT,
  // IO_FAILED.
  [[nodiscard]] static Result<std::unique_ptr<LoopbackRelay>> start(ClientOptions options);
  ~LoopbackRelay();
  [[nodiscard]] std::string url() const;

 private:
  struct Carrier {
    std::atomic<bool> done{false};
    std::jthread thread;
  };

  LoopbackRelay() = default;
  void accept_all();
  [[nodiscard]] Status carry(Wire near) const;

  ClientOptions options_;
  std::vector<ServerAddress> servers_;
  std::unique_ptr<Listener> listener_;
  Cancellation stop_;
  std::list<Carrier> carriers_;  // of the acceptor
  std::jthread acceptor_;
};

}  // namespace ez::http
