// How long a call to a model provider may wait.
#pragma once

#include <chrono>

namespace ez::http {

struct CallTimeouts {
  std::chrono::milliseconds connect{10'000};  // name, TCP and TLS
  // Models think for ten minutes, and not every provider gives a sign of life meanwhile.
  std::chrono::milliseconds first_byte{900'000};  // from the start to the head of the answer
  std::chrono::milliseconds silence{900'000};     // between two pieces of the body
};

}  // namespace ez::http
