// Holds the requests of an agent on a subscription at its proxy, until the attempt has counted the turn
// before and reserved the price of the next (ADR 343). The requests are encrypted, so a call of a model is
// known only by its size: it is any request of a connection that has carried a large one.
//
// Threads: the watches on those of the proxy, all else on the attempt's.
#pragma once

#include <chrono>
#include <cstdint>
#include <list>
#include <memory>
#include <mutex>
#include <optional>

#include "base/wake.h"
#include "environments/relay.h"

namespace ez::agents {

// Programs write their session a moment after they print.
inline constexpr std::chrono::milliseconds kSessionFlush{300};
// More than a TLS handshake, less than any program's system prompt.
inline constexpr std::size_t kLeastCallBytes = 4096;
// Vendors send pings more often while a model thinks.
inline constexpr std::chrono::seconds kAnswerEndsAfter{30};

class CallGate {
 public:
  using Clock = std::chrono::steady_clock;

  struct Waiting {
    std::uint64_t id = 0;
    std::size_t bytes = 0;
  };
  struct Running {
    std::int64_t calls = 0;
    std::int64_t input_tokens = 0;  // of the largest
  };

  // For one connection. A request fails when `stop` becomes readable first, or `patience` is over.
  [[nodiscard]] std::unique_ptr<environments::RequestWatch> watch(int stop,
                                                                  std::chrono::milliseconds patience);

  // Of the oldest request that waits.
  [[nodiscard]] std::optional<Clock::time_point> held_since() const;
  // The oldest call whose price is not reserved yet.
  [[nodiscard]] std::optional<Waiting> unreserved() const;
  void note_reserved(std::uint64_t id, std::int64_t input_tokens);
  // Those that are reserved, until their turn has had the time to be recorded.
  [[nodiscard]] Running running(Clock::time_point now) const;
  // What the program had recorded at that moment is counted, and within its limits.
  void note_counted(Clock::time_point moment) { counted_ = moment; }
  // Whether a request had waited so long at that moment.
  [[nodiscard]] bool has_held(std::chrono::milliseconds time) const;
  // Lets those requests go, as far as they are reserved.
  void admit(std::chrono::milliseconds time);
  // False until a request has come: a program may ignore its proxy.
  [[nodiscard]] bool is_used() const;

 private:
  class Connection;
  struct Request {
    Waiting call;  // its id is 0 where it is no call
    Clock::time_point since = Clock::now();
    Wake admitted = {};
  };
  struct Call {
    std::uint64_t id = 0;
    std::int64_t input_tokens = 0;
    Clock::time_point end = Clock::time_point::max();
  };

  [[nodiscard]] bool wait(const Request& request, int stop, std::chrono::milliseconds patience);
  [[nodiscard]] bool is_reserved(const Request& request) const;
  void end_call(std::uint64_t id, Clock::duration after);

  Clock::time_point counted_;
  mutable std::mutex mutex_;
  std::list<const Request*> held_;  // oldest first
  std::list<Call> calls_;
  std::uint64_t last_id_ = 0;
  bool is_used_ = false;
};

}  // namespace ez::agents
