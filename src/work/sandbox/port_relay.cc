#include "sandbox/port_relay.h"

#include <netinet/tcp.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <chrono>
#include <cstring>
#include <fstream>
#include <map>
#include <thread>
#include <vector>

#include "base/wake.h"
#include "environments/loopback.h"
#include "environments/place.h"
#include "environments/relay.h"
#include "sandbox/process_network.h"

namespace ez::agents {
namespace {

using environments::RelayWay;
using Steady = std::chrono::steady_clock;
constexpr std::chrono::milliseconds kLookAgain{1'000};
constexpr int kBacklog = 64;

Error no_relay(const std::string& what) {
  return Error(Code::SandboxUnavailable, "ports into the sandbox's network: " + what);
}

bool listen_at(int socket, const RelayTarget& at) {
  const int on = 1;
  if (at.address.ss_family == AF_INET6) ::setsockopt(socket, IPPROTO_IPV6, IPV6_V6ONLY, &on, sizeof on);
  return ::bind(socket, reinterpret_cast<const sockaddr*>(&at.address), at.size) == 0 &&
         ::listen(socket, kBacklog) == 0;
}

struct Connection {
  UniqueFd inside;
  UniqueFd outside;
  bool connecting = true;
  RelayWay out;   // from inside to outside
  RelayWay back;  // from outside to inside
  [[nodiscard]] bool over() const { return out.over() && back.over(); }
};

}  // namespace

RelayTarget address_of(const LocalPort& port, const PlaceDoor& network) {
  RelayTarget out;
  if (port.six) {
    auto& address = reinterpret_cast<sockaddr_in6&>(out.address);
    address.sin6_family = AF_INET6;
    address.sin6_port = htons(port.port);
    address.sin6_addr = in6addr_loopback;
    out.size = sizeof address;
  } else {
    auto& address = reinterpret_cast<sockaddr_in&>(out.address);
    address.sin_family = AF_INET;
    address.sin_port = htons(port.port);
    address.sin_addr.s_addr = environments::loopback_of(network).value_or(htonl(INADDR_LOOPBACK));
    out.size = sizeof address;
  }
  return out;
}

std::set<LocalPort> listening_ports(pid_t process) {
  const std::string folder = "/proc/" + (process == 0 ? "self" : std::to_string(process)) + "/net/";
  const auto network = ProcessNetwork::of(process);
  const auto own = network.ok() ? environments::loopback_of(network->door()) : std::nullopt;
  std::set<LocalPort> out;
  for (const bool six : {false, true}) {
    std::ifstream file(folder + (six ? "tcp6" : "tcp"));
    std::string line;
    std::getline(file, line);  // its head
    while (std::getline(file, line)) {
      // "  0: 0100007F:1F90 00000000:0000 0A …": addresses as the machine has them in memory, 0A: listens.
      const std::size_t begin = line.find(": ");
      const std::size_t colon = begin == std::string::npos ? begin : line.find(':', begin + 2);
      if (colon == std::string::npos) continue;
      const std::string address = line.substr(begin + 2, colon - begin - 2);
      const std::size_t state = line.find(' ', line.find(' ', colon) + 1);
      unsigned port = 0;
      std::from_chars(line.data() + colon + 1, line.data() + line.size(), port, 16);
      if (state == std::string::npos || line.compare(state + 1, 3, "0A ") != 0) continue;
      const bool any = address.find_first_not_of('0') == std::string::npos;
      const bool is_reached = own ? !six && std::strtoul(address.c_str(), nullptr, 16) == *own
                                  : any || address == (six ? "00000000000000000000000001000000" : "0100007F");
      if (!is_reached) continue;
      out.insert({static_cast<std::uint16_t>(port), six});
      if (any && six) out.insert({static_cast<std::uint16_t>(port), false});
    }
  }
  return out;
}

class PortRelay::Impl {
 public:
  explicit Impl(std::size_t max_connections) : max_connections_(max_connections) {}
  ~Impl() {
    if (!thread_.joinable()) return;
    stop_.notify();
    thread_.join();
  }
  Impl(const Impl&) = delete;
  Impl& operator=(const Impl&) = delete;

  Status enter(pid_t inside) {
    inside_ = inside;
    EZ_ASSIGN(network_, ProcessNetwork::of(inside));
    return stop_.valid() ? Status() : Status(no_relay("no descriptor is left"));
  }

  Status open(std::uint16_t port, const RelayTarget& target) {
    EZ_ASSIGN(UniqueFd socket, environments::listen_in(network_.door(), port));
    listeners_[{port, false}] = {std::move(socket), target};
    thread_ = std::thread([this] { serve(); });
    return {};
  }

  Status share_loopback(pid_t services) {
    if (auto theirs = ProcessNetwork::of(services); theirs.ok()) {
      services_network_ = std::move(*theirs);
      services_ = services;
    }
    sharing_ = true;
    EZ_TRY(look_again());
    thread_ = std::thread([this] { serve(); });
    return {};
  }

 private:
  struct Listener {
    UniqueFd socket;
    RelayTarget target;
    bool of_service = false;
  };

  // Makes the shared ports those that are served outside.
  Status look_again() {
    const std::set<LocalPort> of_services =
        services_ == 0 ? std::set<LocalPort>() : listening_ports(services_);
    std::set<LocalPort> outside = listening_ports(0);
    // Who asks for a service at `localhost` must not get the machine's server of the other family.
    for (const LocalPort& port : of_services) outside.erase({port.port, !port.six});
    outside.insert(of_services.begin(), of_services.end());
    std::erase_if(listeners_, [&](const auto& one) { return !outside.contains(one.first); });
    std::set<LocalPort> inside;
    if (!std::ranges::all_of(outside, [&](const LocalPort& port) { return listeners_.contains(port); }))
      inside = listening_ports(inside_);
    std::vector<LocalPort> wanted;
    std::vector<int> families;
    for (const LocalPort& port : outside) {
      if (listeners_.contains(port) || inside.contains(port)) continue;
      if (listeners_.size() + wanted.size() >= environments::kMaxSockets) break;
      wanted.push_back(port);
      families.push_back(port.six ? AF_INET6 : AF_INET);
    }
    if (wanted.empty()) return {};
    EZ_ASSIGN(std::vector<UniqueFd> sockets, environments::sockets_in(network_.door(), families));
    for (std::size_t i = 0; i < wanted.size(); ++i) {
      const RelayTarget at = address_of(wanted[i]);
      if (listen_at(sockets[i].get(), at))
        listeners_[wanted[i]] = {std::move(sockets[i]), at, of_services.contains(wanted[i])};
    }
    return {};
  }

  void serve() {
    std::vector<pollfd> fds;
    std::vector<const Listener*> listening;
    while (true) {
      fds.assign({{stop_.descriptor(), POLLIN, 0}});
      for (const auto& connection : connections_) {
        fds.push_back({connection->inside.get(), wanted(connection->out, connection->back, *connection), 0});
        fds.push_back({connection->outside.get(), wanted(connection->back, connection->out, *connection), 0});
        if (connection->connecting) fds.back().events = POLLOUT;
      }
      // An end from which nothing is wanted must not wake us by having gone.
      for (pollfd& fd : fds) {
        if (fd.events == 0) fd.fd = -1;
      }
      const std::size_t first = fds.size();
      listening.clear();
      for (const auto& [port, listener] : listeners_) {
        fds.push_back({listener.socket.get(), POLLIN, 0});
        listening.push_back(&listener);
      }
      if (::poll(fds.data(), fds.size(), sharing_ ? static_cast<int>(kLookAgain.count()) : -1) < 0) continue;
      if (fds[0].revents != 0) return;
      for (std::size_t i = 0; i < connections_.size(); ++i) {
        if (fds[1 + 2 * i].revents == 0 && fds[2 + 2 * i].revents == 0) continue;
        if (!move(*connections_[i], fds[1 + 2 * i].revents, fds[2 + 2 * i].revents)) connections_[i].reset();
      }
      std::erase(connections_, nullptr);
      for (std::size_t i = 0; i < listening.size(); ++i) {
        if (fds[first + i].revents != 0) accept_one(*listening[i]);
      }
      if (!sharing_ || Steady::now() < next_look_) continue;
      next_look_ = Steady::now() + kLookAgain;
      [[maybe_unused]] const Status later = look_again();  // what does not work now may in a second
    }
  }

  // What is waited for at the end that `in` reads from and `other` writes to.
  static short wanted(const RelayWay& in, const RelayWay& other, const Connection& connection) {
    short events = 0;
    if (in.wants_read()) events |= POLLIN;
    if (!other.empty() && !connection.connecting) events |= POLLOUT;
    return events;
  }

  // False: it is over.
  static bool move(Connection& connection, short inside, short outside) {
    if (connection.connecting && outside != 0) {
      int failure = 0;
      socklen_t size = sizeof failure;
      ::getsockopt(connection.outside.get(), SOL_SOCKET, SO_ERROR, &failure, &size);
      if (failure != 0) return false;
      connection.connecting = false;
      outside = 0;
    }
    constexpr short kReadable = POLLIN | POLLHUP | POLLERR;
    if ((inside & kReadable) != 0 && connection.out.wants_read()) {
      if (!connection.out.pull(connection.inside.get())) return false;
    } else if ((inside & (POLLHUP | POLLERR)) != 0) {
      return false;  // nobody is left to read what comes back
    }
    if ((outside & kReadable) != 0 && connection.back.wants_read()) {
      if (!connection.back.pull(connection.outside.get())) return false;
    } else if ((outside & (POLLHUP | POLLERR)) != 0 && connection.back.empty()) {
      return false;
    }
    if (!connection.connecting && !connection.out.push(connection.outside.get())) return false;
    return connection.back.push(connection.inside.get()) && !connection.over();
  }

  UniqueFd socket_towards(const Listener& listener) const {
    const int family = listener.target.address.ss_family;
    if (!listener.of_service)
      return UniqueFd(::socket(family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
    auto made = environments::sockets_in(services_network_.door(), {family});
    return made.ok() ? std::move(made->front()) : UniqueFd();
  }

  void accept_one(const Listener& listener) {
    UniqueFd inside(::accept4(listener.socket.get(), nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK));
    if (!inside.valid() || connections_.size() >= max_connections_) return;
    const RelayTarget& target = listener.target;
    UniqueFd outside = socket_towards(listener);
    if (!outside.valid()) return;
    const int one = 1;
    ::setsockopt(inside.get(), IPPROTO_TCP, TCP_NODELAY, &one, sizeof one);
    ::setsockopt(outside.get(), IPPROTO_TCP, TCP_NODELAY, &one, sizeof one);
    if (::connect(outside.get(), reinterpret_cast<const sockaddr*>(&target.address), target.size) != 0 &&
        errno != EINPROGRESS)
      return;
    auto connection = std::make_unique<Connection>();
    connection->inside = std::move(inside);
    connection->outside = std::move(outside);
    connections_.push_back(std::move(connection));
  }

  const std::size_t max_connections_;
  pid_t inside_ = 0;
  ProcessNetwork network_;
  pid_t services_ = 0;
  ProcessNetwork services_network_;
  const Wake stop_;
  bool sharing_ = false;
  Steady::time_point next_look_{};
  std::map<LocalPort, Listener> listeners_;
  std::vector<std::unique_ptr<Connection>> connections_;
  std::thread thread_;
};

PortRelay::PortRelay(std::size_t max_connections) : impl_(std::make_unique<Impl>(max_connections)) {}
PortRelay::~PortRelay() = default;
Status PortRelay::enter(pid_t inside) { return impl_->enter(inside); }
Status PortRelay::open(std::uint16_t port, const RelayTarget& target) { return impl_->open(port, target); }
Status PortRelay::share_loopback(pid_t services) { return impl_->share_loopback(services); }

}  // namespace ez::agents
