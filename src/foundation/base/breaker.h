// Breaker: stops calls to what keeps failing, and lets one through now and then to see whether it is back.
//
//   closed ─── failures in a row ──▶ open ── its time is over ──▶ half open: one call
//      ▲                              ▲                              │
//      └──────────── success ─────────┼──────────────────────────────┤
//                                     └───── failure: twice as long ─┘
//
// Not thread-safe. Times are monotonic milliseconds of the caller.
#pragma once

#include <cstdint>

namespace ez {

struct BreakerRules {
  std::uint32_t failures = 5;
  std::int64_t first_open_ms = 5'000;
  std::int64_t max_open_ms = 120'000;
};

class Breaker {
 public:
  Breaker() = default;
  explicit Breaker(BreakerRules rules) : rules_(rules) {}

  // Whether a call may go now. One that may while it is half open is the probe: its outcome must be told.
  [[nodiscard]] bool allows(std::int64_t now_ms) const { return open_until_ms_ <= now_ms && !probing_; }
  void began(std::int64_t now_ms);
  void succeeded();
  void failed(std::int64_t now_ms);
  // The call ended without saying anything about the other side (its client left).
  void forgotten() { probing_ = false; }
  // When allows() may be true again; 0: now.
  [[nodiscard]] std::int64_t opens_at_ms() const { return open_until_ms_; }
  [[nodiscard]] bool is_open(std::int64_t now_ms) const { return open_until_ms_ > now_ms; }
  [[nodiscard]] bool is_closed() const { return open_ms_ == 0; }

 private:
  BreakerRules rules_;
  std::uint32_t failures_ = 0;  // in a row
  std::int64_t open_ms_ = 0;    // how long it was opened the last time; 0: it is closed
  std::int64_t open_until_ms_ = 0;
  bool probing_ = false;
};

}  // namespace ez
