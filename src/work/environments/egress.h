// The way out of a place without a network: an HTTP proxy that lets programs reach the hosts of a list
// (config/network_list.h) and nothing else. It serves a listening socket that was made inside, from
// the worker: nothing of ours runs inside, and no name is looked up there.
//
// A refusal is a 403 that names the host and the setting that would allow it. Names are looked up here, each
// address of one has to belong to the public network, and the connection goes to an address that was checked.
// What is inside this network (a company's own registry) is reached only where who runs the worker has named
// it.
//
// Bounds: EgressLimits. Connections over their number wait in the socket's queue.
// Threads: one a connection; the destructor ends all of them. `Report` is called from those threads, one at a
// time, and not after the destructor has returned.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"
#include "base/unique_fd.h"
#include "environments/address.h"

namespace ez::environments {

// What who runs the worker says of its network, for all that it runs.
struct EgressSite {
  std::vector<std::string> internal;  // hosts that may have addresses inside, as in a network list
  std::string proxy;  // "http://[USER:PASSWORD@]HOST[:PORT]": the way to all others; empty: none
};
// By the variables EZ_INTERNAL_HOSTS and HTTPS_PROXY of this process.
[[nodiscard]] EgressSite site_of_process();
// INVALID_ARGUMENT, with the entry that is wrong.
[[nodiscard]] Status check_site(const EgressSite& site);

class RegistryProxy;
class RequestWatch;

struct EgressRules {
  std::vector<std::string> allow;           // a network list
  std::string setting = "sandbox.network";  // where it stands, for refusals
  EgressSite site;
  // Why "host:port" is refused, where adding it to `setting` is not the advice; may be empty.
  std::function<std::string(const std::string& authority)> refusal = {};
  // Whether an allowed host was reached; from any thread. May be empty.
  std::function<void(const std::string& host, std::uint16_t port, bool reached)> on_connect = {};
  std::shared_ptr<const RegistryProxy> registries = {};  // answers for its hosts, whatever `allow` says
  // Not empty: the listener is at the loopback address of that registry, and its clients know of no proxy.
  std::string direct_host = "";
  std::uint16_t direct_port = 0;
  // For each connection to an allowed host; from any thread. What it gives may be null, and may wait until
  // `stop` is readable. May be empty.
  std::function<std::unique_ptr<RequestWatch>(const std::string& host, std::uint16_t port, int stop)> watch =
      {};
  // The hosts that only an ecosystem allows can be read, and get no upload and no login (read_only_host.h).
  bool reads_ecosystems_only = true;
  bool allows_any_host = false;  // of the public network, whatever `allow` says

  // Whether its clients have to trust intercepting_authority().
  [[nodiscard]] bool intercepts() const;
};

struct EgressLimits {
  std::size_t connections = 128;
  std::chrono::milliseconds head{30'000};       // to send a whole request
  std::chrono::milliseconds connect{20'000};    // to look a name up, and as long again for an answer
  std::chrono::milliseconds idle{15 * 60'000};  // without a byte either way
};
inline constexpr std::size_t kMaxReports = 50;

// What the proxy finds outside. Tests put servers of their own there; nobody's settings do.
struct EgressOutside {
  std::function<std::vector<Address>(const std::string& host, std::uint16_t port)> look_up =
      environments::look_up;
  std::function<std::string_view(const sockaddr&)> internal_kind = internal_kind_here;
};

class Egress {
 public:
  // A line for the task's log, of what was refused or could not be reached; once for each host, at most
  // kMaxReports.
  using Report = std::function<void(const std::string& line)>;

  // `listener`: a listening stream socket. INVALID_ARGUMENT: the rules.
  [[nodiscard]] static Result<std::unique_ptr<Egress>> serve(UniqueFd listener, const EgressRules& rules,
                                                             Report report, const EgressLimits& limits = {},
                                                             EgressOutside outside = {});
  ~Egress();

 private:
  class Impl;
  explicit Egress(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

// The variables by which programs find the proxy at that port of their own loopback. `given`: the variables
// of the command; its JAVA_TOOL_OPTIONS is kept and added to, and what it names itself is left out here.
using Variables = std::vector<std::pair<std::string, std::string>>;
[[nodiscard]] Variables egress_variables(std::uint16_t port, const Variables& given);

}  // namespace ez::environments
