// Limiter: how many requests and connections one caller gets.
//
// Nobody can use up another's share. A request with a valid credential counts for its principal alone; one
// without counts for its address alone, whomever it claims to be. All of an IPv6 /64 is one address.
//
// Thread-safe. Of more than kMaxCallers the counts are forgotten, rather than newcomers refused.
#pragma once

#include <cstdint>
#include <mutex>
#include <string>
#include <unordered_map>
#include <vector>

#include "base/clock.h"
#include "base/result.h"

namespace ez::http {

// 0: no limit.
struct CallerLimits {
  std::int64_t requests_per_principal = 1'000;  // a second, like the next
  std::int64_t requests_per_address = 50;
  std::int64_t connections_per_address = 2'000;
  std::vector<std::string> exempt{"loopback", "token:local"};  // principals, addresses, and "loopback"
};

class Limiter {
 public:
  static constexpr std::int64_t kBurstSeconds = 5;  // so many seconds' worth may come at once
  static constexpr std::size_t kMaxCallers = 65'536;

  Limiter(CallerLimits limits, Clock& clock) : limits_(std::move(limits)), clock_(clock) {}

  // Errors of the next two: RATE_LIMITED.
  [[nodiscard]] Status admit_principal(const std::string& id, const std::string& address);
  // Refused credentials count apart from open routes: a stale token keeps no neighbour from signing in.
  [[nodiscard]] Status admit_stranger(const std::string& address, bool refused);

  // False: the address has its connections. Each true is followed by one disconnect().
  [[nodiscard]] bool connect(const std::string& address);
  void disconnect(const std::string& address);

 private:
  [[nodiscard]] bool is_listed(std::string_view name) const;
  [[nodiscard]] bool is_exempt(const std::string& address) const;
  [[nodiscard]] Status take(const std::string& caller, std::int64_t per_second);

  const CallerLimits limits_;
  Clock& clock_;
  std::mutex mutex_;
  std::unordered_map<std::string, std::int64_t> rested_at_us_;  // when a caller has its whole burst again
  std::unordered_map<std::string, std::int64_t> connections_;
};

// Of a connected socket, without the port; IPv4 as such, also on a socket of IPv6. Empty when it is gone.
[[nodiscard]] std::string peer_address_of(int socket);

}  // namespace ez::http
