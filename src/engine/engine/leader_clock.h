// The time that commands carry, made of the machine's two clocks.
//
// The wall clock jumps: a machine sleeps and wakes an hour later, somebody sets it back. The state's time
// never goes back, and what waits in it has to go on. So after a step back this clock goes on from where it
// was (`ahead_ms` says by how much it is before the wall clock) and comes near that one again by going a
// little slower. A step forward is followed at once, and reported as time in which no agent could work
// (`slept_ms`).
//
// Pure: readings in, a time out. Not thread-safe.
#pragma once

#include <cstdint>

namespace ez::engine {

class LeaderClock {
 public:
  static constexpr std::int64_t kStepMs = 2'000;  // less is drift, which is followed in silence

  struct Reading {
    std::int64_t now_ms = 0;
    std::int64_t ahead_ms = 0;
    std::int64_t slept_ms = 0;  // since the last reading; 0: nothing to report
  };

  // Leadership begins: the state was last changed at `state_ms`, and since then nobody led.
  void begin(std::int64_t state_ms) {
    begun_ = false;
    last_ms_ = state_ms;
  }
  [[nodiscard]] Reading read(std::int64_t wall_ms, std::int64_t monotonic_us);

 private:
  bool begun_ = false;
  std::int64_t last_ms_ = 0;  // what was given out
  std::int64_t wall_ms_ = 0;
  std::int64_t steady_ms_ = 0;
  std::int64_t ahead_ms_ = 0;
  std::int64_t eighths_ = 0;  // milliseconds that passed and did not make one to catch up yet
};

}  // namespace ez::engine
