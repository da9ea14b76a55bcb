// SIGTERM and SIGINT as something to wait for, together with other events. Made in main's thread before any
// other thread starts, so that all threads inherit the mask. Of nested ones, the innermost gets the signals.
#pragma once

#include <array>
#include <chrono>
#include <csignal>
#include <cstdint>
#include <initializer_list>

#include "base/wake.h"

namespace ez {

class StopSignals {
 public:
  StopSignals();   // blocks SIGTERM, SIGINT, SIGHUP; ignores SIGPIPE
  ~StopSignals();  // the former mask
  StopSignals(const StopSignals&) = delete;
  StopSignals& operator=(const StopSignals&) = delete;

  // The signal that came, 0 when the time is over, wake() was called, or one of `also` can be read.
  [[nodiscard]] int wait_for(std::chrono::milliseconds duration, std::initializer_list<int> also = {});
  // Ends a wait. Any thread.
  void wake();

 private:
  const Wake wake_;
  const Wake* outer_ = nullptr;
  std::array<struct sigaction, 3> former_{};
};

}  // namespace ez
