#include "environments/address.h"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>

namespace ez::environments {
namespace {

using Steady = std::chrono::steady_clock;

struct Range4 {
  std::uint32_t network;
  int bits;
  std::string_view kind;
};
// The first that fits counts. The IANA's registry of special addresses, and what clouds keep for themselves.
constexpr std::array<Range4, 16> kRanges4{{
    {0xA9FEA9FE, 32, "metadata"},    // 169.254.169.254
    {0x646464C8, 32, "metadata"},    // 100.100.100.200
    {0xA83F8110, 32, "metadata"},    // 168.63.129.16
    {0xC00000C0, 32, "metadata"},    // 192.0.0.192
    {0x00000000, 8, "reserved"},     // 0.0.0.0/8: this host
    {0x0A000000, 8, "private"},      // 10.0.0.0/8
    {0x64400000, 10, "private"},     // 100.64.0.0/10
    {0x7F000000, 8, "loopback"},     // 127.0.0.0/8
    {0xA9FE0000, 16, "link-local"},  // 169.254.0.0/16
    {0xAC100000, 12, "private"},     // 172.16.0.0/12
    {0xC0000000, 24, "reserved"},    // 192.0.0.0/24
    {0xC0A80000, 16, "private"},     // 192.168.0.0/16
    {0xC6120000, 15, "reserved"},    // 198.18.0.0/15
    {0xE0000000, 4, "reserved"},     // 224.0.0.0/4: multicast
    {0xF0000000, 4, "reserved"},     // 240.0.0.0/4
    {0xFFFFFFFF, 32, "reserved"},
}};

std::string_view kind_of_4(std::uint32_t address) {
  for (const Range4& range : kRanges4) {
    if ((address ^ range.network) >> (32 - range.bits) == 0) return range.kind;
  }
  return "";
}

struct Range6 {
  std::array<std::uint8_t, 16> network;
  int bits;
  std::string_view kind;  // empty: decided by the IPv4 address at `embedded`
  std::size_t embedded = 0;
};
constexpr std::array<Range6, 14> kRanges6{{
    {{0xfd, 0x00, 0x0e, 0xc2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0x02, 0x54}, 128, "metadata"},
    {{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1}, 128, "loopback"},
    {{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff}, 96, "", 12},     // mapped
    {{0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff, 0, 0}, 96, "", 12},     // translated
    {{0, 0x64, 0xff, 0x9b, 0, 0, 0, 0, 0, 0, 0, 0}, 96, "", 12},  // NAT64
    {{0, 0x64, 0xff, 0x9b, 0, 1}, 48, "private"},                 // NAT64 of one network
    {{0x20, 0x02}, 16, "", 2},                                    // 6to4
    {{0x20, 0x01, 0, 0}, 32, "reserved"},                         // Teredo
    {{0xfc}, 7, "private"},
    {{0xfe, 0x80}, 10, "link-local"},
    {{0xfe, 0xc0}, 10, "private"},
    {{0xff}, 8, "reserved"},  // multicast
    {{0x01}, 8, "reserved"},  // 100::/64, which drops all, and its neighbours
    {{0}, 8, "reserved"},     // all else below 0100::, the unspecified address among them
}};

bool within(const std::uint8_t* address, const Range6& range) {
  const auto whole = static_cast<std::size_t>(range.bits / 8);
  if (std::memcmp(address, range.network.data(), whole) != 0) return false;
  const int rest = range.bits % 8;
  return rest == 0 || (address[whole] ^ range.network[whole]) >> (8 - rest) == 0;
}

std::vector<Address> addresses_of(const std::string& host, std::uint16_t port, int flags) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_flags = flags;
  addrinfo* found = nullptr;
  if (::getaddrinfo(host.c_str(), std::to_string(port).c_str(), &hints, &found) != 0) return {};
  std::vector<Address> out;
  for (const addrinfo* at = found; at != nullptr; at = at->ai_next) {
    Address& one = out.emplace_back();
    std::memcpy(&one.bytes, at->ai_addr, at->ai_addrlen);
    one.size = at->ai_addrlen;
  }
  ::freeaddrinfo(found);
  return out;
}

}  // namespace

std::string_view internal_kind(const sockaddr& address) {
  if (address.sa_family == AF_INET)
    return kind_of_4(ntohl(reinterpret_cast<const sockaddr_in&>(address).sin_addr.s_addr));
  if (address.sa_family != AF_INET6) return "reserved";
  const std::uint8_t* bytes = reinterpret_cast<const sockaddr_in6&>(address).sin6_addr.s6_addr;
  for (const Range6& range : kRanges6) {
    if (!within(bytes, range)) continue;
    if (range.embedded == 0) return range.kind;
    std::uint32_t inner = 0;
    std::memcpy(&inner, bytes + range.embedded, sizeof inner);
    return kind_of_4(ntohl(inner));
  }
  return "";
}

std::string_view internal_kind_here(const sockaddr& address) {
  if (const std::string_view kind = internal_kind(address); !kind.empty()) return kind;
  ifaddrs* own = nullptr;
  if (::getifaddrs(&own) != 0) return "";
  bool found = false;
  for (const ifaddrs* at = own; at != nullptr && !found; at = at->ifa_next) {
    if (at->ifa_addr == nullptr || at->ifa_addr->sa_family != address.sa_family) continue;
    found = address.sa_family == AF_INET
                ? reinterpret_cast<const sockaddr_in&>(address).sin_addr.s_addr ==
                      reinterpret_cast<const sockaddr_in*>(at->ifa_addr)->sin_addr.s_addr
                : std::memcmp(&reinterpret_cast<const sockaddr_in6&>(address).sin6_addr,
                              &reinterpret_cast<const sockaddr_in6*>(at->ifa_addr)->sin6_addr, 16) == 0;
  }
  ::freeifaddrs(own);
  return found ? "this machine" : "";
}

std::vector<Address> look_up(const std::string& host, std::uint16_t port) {
  return addresses_of(host, port, 0);
}

std::vector<Address> read_address(const std::string& text) { return addresses_of(text, 0, AI_NUMERICHOST); }

UniqueFd connect_first(const std::vector<Address>& addresses, std::chrono::milliseconds patience, int stop) {
  const auto end = Steady::now() + patience;
  std::vector<UniqueFd> trials;
  std::size_t next = 0;
  while (next < addresses.size() || !trials.empty()) {
    if (next < addresses.size()) {
      const Address& to = addresses[next++];
      UniqueFd trial(::socket(to.get()->sa_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
      if (!trial.valid()) continue;
      if (::connect(trial.get(), to.get(), to.size) != 0 && errno != EINPROGRESS) continue;
      trials.push_back(std::move(trial));
    }
    const auto until = next < addresses.size() ? std::min(end, Steady::now() + kNextAddress) : end;
    bool look = true;
    while (look && !trials.empty()) {
      std::vector<pollfd> fds{{stop, POLLIN, 0}};
      for (const UniqueFd& trial : trials) fds.push_back({trial.get(), POLLOUT, 0});
      const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(until - Steady::now());
      const int ready =
          ::poll(fds.data(), fds.size(), static_cast<int>(std::max<std::int64_t>(0, left.count())));
      if (ready < 0) continue;
      if (fds[0].revents != 0) return {};
      if (ready == 0) break;
      for (std::size_t i = 0; i < trials.size(); ++i) {
        if (fds[i + 1].revents == 0) continue;
        int failure = 0;
        socklen_t size = sizeof failure;
        ::getsockopt(trials[i].get(), SOL_SOCKET, SO_ERROR, &failure, &size);
        if (failure == 0) {
          const int one = 1;
          ::setsockopt(trials[i].get(), IPPROTO_TCP, TCP_NODELAY, &one, sizeof one);
          return std::move(trials[i]);
        }
        trials[i].reset();
        look = false;  // the next one need not wait
      }
      std::erase_if(trials, [](const UniqueFd& trial) { return !trial.valid(); });
    }
    if (Steady::now() >= end) return {};
  }
  return {};
}

}  // namespace ez::environments
