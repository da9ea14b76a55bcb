// One request on its way through a tunnel, and the product's answer on its way back. Both are parsed and
// framed anew, so that a product cannot put a second answer on the viewer's connection.
#pragma once

#include <functional>

#include "http/diverted.h"
#include "http/tunnel.h"
#include "previews/headers.h"

namespace ez::previews {

struct PassageRequest {
  http::Diverted& viewer;
  http::Tunnel& tunnel;
  std::string head;  // for the product
  HostNames names;
  // Asked every second, with whether bytes have passed since; false breaks it off.
  std::function<bool(bool used)> goes_on;
  const Cancellation& stop;
};

struct PassageEnd {
  bool answered = false;    // the viewer has got an answer, or a part of one
  bool keep_alive = false;  // its connection can take the next request
  std::string why;          // it was broken off
};

// Blocks until the answer has left, or one side has gone.
[[nodiscard]] PassageEnd carry_passage(const PassageRequest& request);

}  // namespace ez::previews
