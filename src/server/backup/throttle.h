// Throttle: limits the calling thread to a small share of one core while the engine is busy.
#pragma once

#include <cstdint>

#include "base/cancellation.h"
#include "base/result.h"
#include "engine/engine.h"

namespace ez::backup {

class Throttle {
 public:
  Throttle(const engine::Engine& engine, const Cancellation& stop) : engine_(engine), stop_(stop) {}
  // A Pace. SHUTTING_DOWN.
  Status operator()();

 private:
  const engine::Engine& engine_;
  const Cancellation& stop_;
  std::int64_t looked_us_ = 0, used_us_ = 0;
  std::uint64_t commands_ = 0;
};

}  // namespace ez::backup
