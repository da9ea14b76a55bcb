// Cancellation: breaks off what waits for it, now and ever after. Any thread may cancel; it outlives whoever
// was given it.
#pragma once

#include <atomic>
#include <chrono>

#include "base/wake.h"

namespace ez {

class Cancellation {
 public:
  Cancellation();
  Cancellation(const Cancellation&) = delete;
  Cancellation& operator=(const Cancellation&) = delete;

  void cancel();
  [[nodiscard]] bool cancelled() const { return cancelled_.load(std::memory_order_acquire); }
  // True when cancelled, false when the time is over first.
  [[nodiscard]] bool wait_for(std::chrono::milliseconds duration) const;
  [[nodiscard]] int fd() const { return wake_.descriptor(); }  // becomes readable with cancel(), and stays so

 private:
  const Wake wake_;
  std::atomic<bool> cancelled_{false};
};

}  // namespace ez
