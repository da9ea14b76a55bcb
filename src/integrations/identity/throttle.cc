#include "identity/throttle.h"

#include <arpa/inet.h>

#include <algorithm>

namespace ez::identity {

std::string machine_key(const std::string& address) {
  char six[sizeof(in6_addr)];
  if (::inet_pton(AF_INET6, address.c_str(), six) != 1) return address;
  return std::string(six, 8) + "/64";
}

Status Throttle::attempt(const std::string& key, std::int64_t now_ms) {
  std::lock_guard lock(mutex_);
  if (entries_.size() >= capacity_ && !entries_.contains(key)) {
    entries_.erase(std::min_element(entries_.begin(), entries_.end(), [](const auto& a, const auto& b) {
      return a.second.next_ms < b.second.next_ms;
    }));
  }
  Entry& entry = entries_[key];
  if (entry.tries >= kFreeTries && now_ms < entry.next_ms) {
    return Error(Code::SignInThrottled, "too many tries have failed; the next one is possible in " +
                                            std::to_string((entry.next_ms - now_ms + 999) / 1000) + " s");
  }
  const int beyond = ++entry.tries - kFreeTries;
  entry.next_ms = now_ms + (beyond < 0 ? 0 : std::min(kFirstWaitMs << std::min(beyond, 16), kLongestWaitMs));
  return {};
}

void Throttle::forget(const std::string& key) {
  std::lock_guard lock(mutex_);
  entries_.erase(key);
}

}  // namespace ez::identity
