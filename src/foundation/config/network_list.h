// What a task may reach of the network where a list says so: `network: [npm, files.example.org]`.
//
// An entry is an ecosystem (the hosts from which its tools install: index, files, prebuilt binaries and
// headers) or a host: `files.example.org`, `*.example.org` for all below it, `nexus.example.org:8081` for a
// port of its own. Without a port, 443 and 80 are meant.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace ez::config {

inline constexpr std::size_t kMaxNetworkEntries = 100;

struct Ecosystem {
  std::string_view name;
  std::string_view what;                // for people: "packages of Node.js"
  std::vector<std::string_view> hosts;  // as in a list
  std::vector<std::string_view> with;   // ecosystems whose hosts its tools want as well
};
// In the order of their names.
[[nodiscard]] const std::vector<Ecosystem>& ecosystems();

// Why an entry cannot stand in a list, with the way out; empty: it can.
[[nodiscard]] std::string network_entry_problem(std::string_view entry);

// Immutable after parse(): any thread may ask.
class NetworkList {
 public:
  NetworkList() = default;  // allows nothing
  // INVALID_ARGUMENT: an entry that cannot stand there, or more than kMaxNetworkEntries.
  [[nodiscard]] static Result<NetworkList> parse(const std::vector<std::string>& entries);

  // `host` in small letters, without a dot at its end; an IPv6 address without brackets.
  [[nodiscard]] bool allows(std::string_view host, std::uint16_t port) const;
  [[nodiscard]] bool empty() const { return hosts_.empty(); }

 private:
  struct Host {
    std::string name;        // "*.x": all below x
    std::uint16_t port = 0;  // 0: those of HTTPS and HTTP
  };
  void add(std::string_view entry);
  std::vector<Host> hosts_;
};

// The entry that would allow this host: its ecosystem where it belongs to one, otherwise itself.
[[nodiscard]] std::string network_entry_for(std::string_view host, std::uint16_t port);

}  // namespace ez::config
