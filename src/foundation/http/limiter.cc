#include "http/limiter.h"

#include <arpa/inet.h>
#include <sys/socket.h>

#include <algorithm>

namespace ez::http {
namespace {

std::string address_text(int family, const void* address) {
  char text[INET6_ADDRSTRLEN] = {};
  ::inet_ntop(family, address, text, sizeof text);
  return text;
}

std::string counted_network(const std::string& address) {
  in6_addr six{};
  if (::inet_pton(AF_INET6, address.c_str(), &six) != 1) return address;
  std::fill(six.s6_addr + 8, six.s6_addr + 16, 0);
  return address_text(AF_INET6, &six) + "/64";
}

}  // namespace

std::string peer_address_of(int socket) {
  union {
    sockaddr_in6 six;
    sockaddr_in four;
    sockaddr any;
  } peer{};
  socklen_t size = sizeof peer;
  if (::getpeername(socket, &peer.any, &size) != 0) return "";
  if (peer.any.sa_family == AF_INET) return address_text(AF_INET, &peer.four.sin_addr);
  if (IN6_IS_ADDR_V4MAPPED(&peer.six.sin6_addr))
    return address_text(AF_INET, peer.six.sin6_addr.s6_addr + 12);
  return address_text(AF_INET6, &peer.six.sin6_addr);
}

bool Limiter::is_listed(std::string_view name) const {
  return std::find(limits_.exempt.begin(), limits_.exempt.end(), name) != limits_.exempt.end();
}

bool Limiter::is_exempt(const std::string& address) const {
  return ((address.starts_with("127.") || address == "::1") && is_listed("loopback")) || is_listed(address);
}

Status Limiter::admit_principal(const std::string& id, const std::string& address) {
  return is_exempt(address) || is_listed(id) ? Status() : take(id, limits_.requests_per_principal);
}

Status Limiter::admit_stranger(const std::string& address, bool refused) {
  if (is_exempt(address)) return {};
  return take(counted_network(address) + (refused ? " without a valid credential" : ""),
              limits_.requests_per_address);
}

// A token bucket in one number: the generic cell rate algorithm.
Status Limiter::take(const std::string& caller, std::int64_t per_second) {
  if (per_second == 0) return {};
  const std::int64_t now_us = clock_.monotonic_us();
  const std::lock_guard lock(mutex_);
  if (rested_at_us_.size() >= kMaxCallers) {
    std::erase_if(rested_at_us_, [now_us](const auto& each) { return each.second <= now_us; });
    if (rested_at_us_.size() > kMaxCallers / 2) rested_at_us_.clear();
  }
  std::int64_t& rested_at_us = rested_at_us_[caller];
  const std::int64_t next_us = std::max(rested_at_us, now_us) + 1'000'000 / per_second;
  if (next_us > now_us + kBurstSeconds * 1'000'000)
    return Error(Code::RateLimited,
                 "more than " + std::to_string(per_second) + " requests a second from " + caller);
  rested_at_us = next_us;
  return {};
}

bool Limiter::connect(const std::string& address) {
  if (limits_.connections_per_address == 0 || is_exempt(address)) return true;
  const std::lock_guard lock(mutex_);
  std::int64_t& open = connections_[counted_network(address)];
  if (open >= limits_.connections_per_address) return false;
  ++open;
  return true;
}

void Limiter::disconnect(const std::string& address) {
  if (is_exempt(address)) return;
  const std::lock_guard lock(mutex_);
  const auto found = connections_.find(counted_network(address));
  if (found != connections_.end() && --found->second == 0) connections_.erase(found);
}

}  // namespace ez::http
