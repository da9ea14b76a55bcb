// A request that has left the server's loop with its connection, to be served by another thread.
#pragma once

#include <functional>
#include <string>

#include "http/parser.h"
#include "http/wire.h"

namespace ez::http {

struct Diverted {
  Head head;
  Wire wire;
  std::string address;  // the peer's
  std::string unread;   // what has come behind the head
  // Returns the connection for its next request, when the answer has left whole. Any thread, also after the
  // server has gone.
  std::function<void(Wire)> give_back;
};

}  // namespace ez::http
