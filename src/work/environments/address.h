// Addresses of the network: which lie inside, names looked up, and a connection to the first that answers.
// Thread-safe: no state.
#pragma once

#include <sys/socket.h>

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/unique_fd.h"

namespace ez::environments {

struct Address {
  sockaddr_storage bytes{};
  socklen_t size = 0;
  [[nodiscard]] const sockaddr* get() const { return reinterpret_cast<const sockaddr*>(&bytes); }
};

// What an address that is not for everybody is: "loopback", "private", "link-local", "metadata", "reserved";
// empty for those of the public network. An IPv4 address inside an IPv6 one is looked at as well.
[[nodiscard]] std::string_view internal_kind(const sockaddr& address);
// The same, and "this machine" for what its own interfaces have.
[[nodiscard]] std::string_view internal_kind_here(const sockaddr& address);

// All addresses of a name, or of an address in text, in the order in which they are to be tried; empty: there
// are none. Waits for name servers.
[[nodiscard]] std::vector<Address> look_up(const std::string& host, std::uint16_t port);
// The address that a text is, in whatever form ("127.1", "0x7f000001"); empty for names. Asks nobody.
[[nodiscard]] std::vector<Address> read_address(const std::string& text);

// To the first that answers: each next one is tried as well when kNextAddress has passed without an answer.
// Invalid after `patience`, when all have refused, or as soon as `stop` is readable.
inline constexpr std::chrono::milliseconds kNextAddress{300};
[[nodiscard]] UniqueFd connect_first(const std::vector<Address>& addresses,
                                     std::chrono::milliseconds patience, int stop);

}  // namespace ez::environments
