#include "agents/programs/host_proxy.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <mutex>
#include <thread>

#include "agents/sandbox/process.h"
#include "base/ascii.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxRequest = 8 * 1024;
constexpr std::size_t kMaxRefused = 20;
constexpr int kRequestMs = 10'000;
constexpr int kConnectMs = 15'000;

// Who takes nothing for so long is given up.
void bound_sending(int socket) {
  const timeval longest{60, 0};
  ::setsockopt(socket, SOL_SOCKET, SO_SNDTIMEO, &longest, sizeof longest);
}

bool send_all(int to, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t put = ::send(to, bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (put < 0 && errno == EINTR) continue;
    if (put <= 0) return false;
    bytes.remove_prefix(static_cast<std::size_t>(put));
  }
  return true;
}

// To the first of its addresses that answers.
UniqueFd connect_to(const std::string& host, std::uint16_t port, int stop) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (::getaddrinfo(host.c_str(), std::to_string(port).c_str(), &hints, &found) != 0) return {};
  UniqueFd out;
  for (const addrinfo* at = found; at != nullptr && !out.valid(); at = at->ai_next) {
    UniqueFd trial(::socket(at->ai_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
    if (!trial.valid()) continue;
    if (::connect(trial.get(), at->ai_addr, at->ai_addrlen) != 0 && errno != EINPROGRESS) continue;
    std::array<pollfd, 2> fds{{{trial.get(), POLLOUT, 0}, {stop, POLLIN, 0}}};
    if (::poll(fds.data(), fds.size(), kConnectMs) <= 0 || fds[1].revents != 0) continue;
    int failure = 0;
    socklen_t size = sizeof failure;
    ::getsockopt(trial.get(), SOL_SOCKET, SO_ERROR, &failure, &size);
    if (failure == 0) out = std::move(trial);
  }
  ::freeaddrinfo(found);
  if (out.valid()) {
    const int one = 1;
    ::setsockopt(out.get(), IPPROTO_TCP, TCP_NODELAY, &one, sizeof one);
    ::fcntl(out.get(), F_SETFL, ::fcntl(out.get(), F_GETFL) & ~O_NONBLOCK);
  }
  return out;
}

}  // namespace

bool names_host(const std::vector<std::string>& hosts, const std::string& host) {
  return std::any_of(hosts.begin(), hosts.end(), [&](const std::string& name) {
    return name == host || (name.starts_with("*.") && host.size() > name.size() - 1 &&
                            host.ends_with(std::string_view(name).substr(1)));
  });
}

class HostProxy::Impl {
 public:
  Impl(std::vector<std::string> hosts, std::uint16_t port) : hosts_(std::move(hosts)), port_(port) {}

  ~Impl() {
    stop_.cancel();
    if (thread_.joinable()) thread_.join();
    for (auto& [over, worker] : workers_) worker.join();
  }

  Status start() {
    listener_ = UniqueFd(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address;
    auto* plain = reinterpret_cast<sockaddr*>(&address);
    if (!listener_.valid() || ::bind(listener_.get(), plain, size) != 0 ||
        ::listen(listener_.get(), 64) != 0 || ::getsockname(listener_.get(), plain, &size) != 0)
      return Error(Code::IoFailed, "no port for the agent's proxy");
    own_port_ = ntohs(address.sin_port);
    thread_ = std::thread([this] { accept_all(); });
    return {};
  }

  [[nodiscard]] std::uint16_t own_port() const { return own_port_; }
  [[nodiscard]] std::set<std::string> refused() const {
    const std::lock_guard lock(mutex_);
    return refused_;
  }

 private:
  void accept_all() {
    while (true) {
      std::array<pollfd, 2> fds{{{stop_.fd(), POLLIN, 0}, {listener_.get(), POLLIN, 0}}};
      if (::poll(fds.data(), fds.size(), -1) < 0) continue;
      if (fds[0].revents != 0) return;
      UniqueFd client(::accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC));
      for (auto& [over, worker] : workers_) {
        if (over->load()) worker.join();
      }
      std::erase_if(workers_, [](const auto& entry) { return !entry.second.joinable(); });
      if (!client.valid() || workers_.size() >= kMaxProxied) continue;
      auto over = std::make_shared<std::atomic<bool>>(false);
      workers_.emplace_back(over, std::thread([this, over, fd = std::move(client)]() mutable {
                              serve(fd.get());
                              fd.reset();
                              over->store(true);
                            }));
    }
  }

  void serve(int client) {
    bound_sending(client);
    std::string head;
    std::array<char, 4096> piece;
    while (head.find("\r\n\r\n") == std::string::npos) {
      std::array<pollfd, 2> fds{{{client, POLLIN, 0}, {stop_.fd(), POLLIN, 0}}};
      if (head.size() > kMaxRequest || ::poll(fds.data(), fds.size(), kRequestMs) <= 0 || fds[1].revents != 0)
        return;
      const ssize_t got = ::recv(client, piece.data(), piece.size(), 0);
      if (got <= 0) return;
      head.append(piece.data(), static_cast<std::size_t>(got));
    }
    constexpr std::string_view kMethod = "CONNECT ";
    const std::string target =
        head.starts_with(kMethod)
            ? head.substr(kMethod.size(), head.find(' ', kMethod.size()) - kMethod.size())
            : "";
    const std::string host = lower(target.substr(0, target.rfind(':')));
    const bool port_fits = target.ends_with(":" + std::to_string(port_));
    if (!port_fits || !names_host(hosts_, host)) {
      const std::lock_guard lock(mutex_);
      if (refused_.size() < kMaxRefused)
        refused_.insert(target.empty() ? head.substr(0, 100) : target.substr(0, 100));
      (void)send_all(client, "HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\nConnection: close\r\n\r\n");
      return;
    }
    const UniqueFd server = connect_to(host, port_, stop_.fd());
    if (!server.valid()) {
      (void)send_all(client, "HTTP/1.1 502 Bad Gateway\r\nContent-Length: 0\r\nConnection: close\r\n\r\n");
      return;
    }
    bound_sending(server.get());
    if (!send_all(client, "HTTP/1.1 200 Connection established\r\n\r\n")) return;
    if (!send_all(server.get(), std::string_view(head).substr(head.find("\r\n\r\n") + 4))) return;
    carry(client, server.get());
  }

  void carry(int client, int server) {
    std::vector<char> bytes(64 * 1024);
    std::array<pollfd, 3> fds{{{client, POLLIN, 0}, {server, POLLIN, 0}, {stop_.fd(), POLLIN, 0}}};
    while (fds[0].fd >= 0 || fds[1].fd >= 0) {
      if (::poll(fds.data(), fds.size(), -1) < 0) continue;
      if (fds[2].revents != 0) return;
      for (int i = 0; i < 2; ++i) {
        if (fds[i].fd < 0 || fds[i].revents == 0) continue;
        const int to = i == 0 ? server : client;
        const ssize_t got = ::recv(fds[i].fd, bytes.data(), bytes.size(), 0);
        if (got < 0) return;
        if (got == 0) {
          ::shutdown(to, SHUT_WR);
          fds[i].fd = -1;
        } else if (!send_all(to, {bytes.data(), static_cast<std::size_t>(got)})) {
          return;
        }
      }
    }
  }

  const std::vector<std::string> hosts_;
  const std::uint16_t port_;
  std::uint16_t own_port_ = 0;
  Cancellation stop_;
  UniqueFd listener_;
  std::thread thread_;
  std::vector<std::pair<std::shared_ptr<std::atomic<bool>>, std::thread>>
      workers_;  // of thread_, then of ~Impl
  mutable std::mutex mutex_;
  std::set<std::string> refused_;
};

HostProxy::HostProxy(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
HostProxy::~HostProxy() = default;

Result<std::unique_ptr<HostProxy>> HostProxy::start(std::vector<std::string> hosts, std::uint16_t port) {
  auto impl = std::make_unique<Impl>(std::move(hosts), port);
  EZ_TRY(impl->start());
  return std::unique_ptr<HostProxy>(new HostProxy(std::move(impl)));
}

std::string HostProxy::url() const { return "http://127.0.0.1:" + std::to_string(impl_->own_port()); }
std::set<std::string> HostProxy::refused() const { return impl_->refused(); }

}  // namespace ez::agents
