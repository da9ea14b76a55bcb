// Holds the requests of an agent on a subscription at its proxy, until the attempt has counted the turn
// before. So the program can be stopped while no call is under way (ADR 343). The requests are encrypted: one
// that waits may be something other than a model call.
//
// Threads: wait() on those of the proxy, all else on the attempt's.
#pragma once

#include <chrono>
#include <list>
#include <mutex>
#include <optional>

#include "base/wake.h"

namespace ez::agents {

// Programs write their session a moment after they print.
inline constexpr std::chrono::milliseconds kSessionFlush{300};

class CallGate {
 public:
  using Clock = std::chrono::steady_clock;

  // Until the request is admitted. False: `stop` became readable first, or `patience` is over.
  [[nodiscard]] bool wait(int stop, std::chrono::milliseconds patience);

  // Of the oldest request that waits.
  [[nodiscard]] std::optional<Clock::time_point> held_since() const;
  // What the program had recorded at that moment is counted, and within its limits.
  void note_counted(Clock::time_point moment) { counted_ = moment; }
  // Whether a request had waited so long at that moment.
  [[nodiscard]] bool has_held(std::chrono::milliseconds time) const;
  // Lets those requests go.
  void admit(std::chrono::milliseconds time);
  // False until a request has come: a program may ignore its proxy.
  [[nodiscard]] bool is_used() const;

 private:
  struct Request {
    Clock::time_point since = Clock::now();
    Wake admitted;
  };

  Clock::time_point counted_;
  mutable std::mutex mutex_;
  std::list<const Request*> held_;  // oldest first
  bool is_used_ = false;
};

}  // namespace ez::agents
