// Cache: what a Connection remembers of its forge. Losing an entry costs a call and nothing else.
//
// Thread-safe. Above its size limit it drops the entries that were used least recently.
#pragma once

#include <chrono>
#include <list>
#include <map>
#include <mutex>

#include "base/clock.h"
#include "base/value.h"

namespace ez::forge {

class Cache {
 public:
  explicit Cache(std::size_t max_bytes, Clock& clock = system_clock())
      : max_bytes_(max_bytes), clock_(clock) {}

  // Null when there is no entry, or it has expired.
  [[nodiscard]] Value get(const std::string& key);
  // `bytes` is the size of a value that is not small.
  void put(const std::string& key, Value value, std::chrono::milliseconds lifetime, std::size_t bytes = 0);
  void erase(const std::string& key);
  // The time since the first call with this key. It starts again after `lifetime` without a call.
  [[nodiscard]] std::chrono::milliseconds age(const std::string& key, std::chrono::milliseconds lifetime);

 private:
  struct Entry {
    std::string key;
    Value value;
    std::int64_t until_ms = 0;
    std::size_t bytes = 0;
  };

  void erase_locked(std::string_view key);

  const std::size_t max_bytes_;
  Clock& clock_;
  std::mutex mutex_;
  std::list<Entry> entries_;  // the most recently used first
  std::map<std::string_view, std::list<Entry>::iterator> by_key_;
  std::size_t bytes_ = 0;
};

}  // namespace ez::forge
