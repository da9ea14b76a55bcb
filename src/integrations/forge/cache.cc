#include "forge/cache.h"

namespace ez::forge {

Value Cache::get(const std::string& key) {
  const std::lock_guard lock(mutex_);
  const auto found = by_key_.find(key);
  if (found == by_key_.end() || found->second->until_ms <= clock_.now_ms()) return {};
  entries_.splice(entries_.begin(), entries_, found->second);
  return found->second->value;
}

void Cache::put(const std::string& key, Value value, std::chrono::milliseconds lifetime, std::size_t bytes) {
  constexpr std::size_t kOverheadBytes = 256;
  const std::lock_guard lock(mutex_);
  erase_locked(key);
  entries_.push_front(
      {key, std::move(value), clock_.now_ms() + lifetime.count(), bytes + key.size() + kOverheadBytes});
  by_key_.emplace(entries_.front().key, entries_.begin());
  bytes_ += entries_.front().bytes;
  while (bytes_ > max_bytes_) erase_locked(entries_.back().key);
}

void Cache::erase(const std::string& key) {
  const std::lock_guard lock(mutex_);
  erase_locked(key);
}

std::chrono::milliseconds Cache::age(const std::string& key, std::chrono::milliseconds lifetime) {
  const Value known = get(key);
  const std::int64_t first_ms = known.is_int() ? known.as_int() : clock_.now_ms();
  put(key, first_ms, lifetime);
  return std::chrono::milliseconds(clock_.now_ms() - first_ms);
}

void Cache::erase_locked(std::string_view key) {
  const auto found = by_key_.find(key);
  if (found == by_key_.end()) return;
  const auto entry = found->second;
  bytes_ -= entry->bytes;
  by_key_.erase(found);
  entries_.erase(entry);
}

}  // namespace ez::forge
