// While it lives, a thread tells the server which lines the attempt has changed, and notes in the log whom
// that meets. The server warns and orders (api/collaboration.cc). Nothing that fails here fails the attempt.
#pragma once

#include <optional>
#include <thread>

#include "base/cancellation.h"

namespace ez::agents {

class ServerCalls;
class Workplace;

class OverlapWatch {
 public:
  // Both outlive it. Without a server nothing is watched.
  OverlapWatch(const Workplace& place, ServerCalls* server);
  ~OverlapWatch();

 private:
  std::optional<Cancellation> over_;  // none: the attempt is not watched
  std::jthread thread_;
};

}  // namespace ez::agents
