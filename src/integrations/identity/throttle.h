// Throttle: slows down guessing. A key has a few free tries; each further one waits twice as long as the one
// before. A try counts before its outcome is known, so tries side by side gain nothing. Thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <string>

#include "base/result.h"

namespace ez::identity {

// The same for all addresses of an IPv6 /64, since one machine may use them all. Not printable.
[[nodiscard]] std::string machine_key(const std::string& address);

class Throttle {
 public:
  static constexpr int kFreeTries = 5;
  static constexpr std::int64_t kFirstWaitMs = 30'000;
  static constexpr std::int64_t kLongestWaitMs = 3'600'000;

  // When it is full, the key whose wait ends first is forgotten.
  explicit Throttle(std::size_t capacity) : capacity_(capacity) {}

  // Errors: SIGN_IN_THROTTLED.
  [[nodiscard]] Status attempt(const std::string& key, std::int64_t now_ms);
  void forget(const std::string& key);

 private:
  struct Entry {
    int tries = 0;
    std::int64_t next_ms = 0;
  };
  const std::size_t capacity_;
  std::mutex mutex_;
  std::map<std::string, Entry> entries_;
};

}  // namespace ez::identity
