#include "http/tls_tunnel.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>

#include "base/clock.h"
#include "base/thread_name.h"

namespace ez::http {
namespace {

constexpr std::int64_t kTunnelPatienceUs = 300'000'000;  // for a side that takes nothing
constexpr std::chrono::milliseconds kAfterFailedAccept{50};

}  // namespace

Result<std::unique_ptr<TlsTunnel>> TlsTunnel::start(ClientOptions options) {
  std::unique_ptr<TlsTunnel> tunnel(new TlsTunnel);
  EZ_ASSIGN(tunnel->servers_, parse_server_addresses(options.server));
  EZ_ASSIGN(tunnel->listener_, Listener::bind({}));
  tunnel->options_ = std::move(options);
  tunnel->acceptor_ = std::jthread([self = tunnel.get()] { self->accept_all(); });
  return tunnel;
}

TlsTunnel::~TlsTunnel() { stop_.cancel(); }

std::string TlsTunnel::url() const { return "http://127.0.0.1:" + std::to_string(listener_->port()); }

void TlsTunnel::accept_all() {
  name_thread("ez-tunnel");
  while (!stop_.cancelled()) {
    pollfd watched[] = {{listener_->fd(), POLLIN, 0}, {stop_.fd(), POLLIN, 0}};
    if (::poll(watched, 2, -1) <= 0) continue;
    Wire near(::accept4(listener_->fd(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC));
    if (!near && stop_.wait_for(kAfterFailedAccept)) return;
    carriers_.remove_if([](const Carrier& each) { return each.done.load(); });
    if (!near || carriers_.size() >= options_.max_connections) continue;
    Carrier& carrier = carriers_.emplace_back();
    carrier.thread = std::jthread([this, &carrier, wire = std::move(near)]() mutable {
      (void)carry(std::move(wire));  // the program sees its connection end
      carrier.done = true;
    });
  }
}

Status TlsTunnel::carry(Wire near) const {
  const auto within = [this](std::int64_t us) {
    return WaitLimits{system_clock().monotonic_us() + us, {&stop_}};
  };
  const int on = 1;
  (void)::setsockopt(near.fd(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  Result<Wire> connected = Wire();
  for (const ServerAddress& server : servers_) {
    connected = Wire::connect(server, options_, within(options_.connect_timeout.count() * 1000));
    if (connected.ok()) break;
  }
  EZ_ASSIGN(Wire far, std::move(connected));
  while (!stop_.cancelled()) {
    pollfd watched[] = {{far.fd(), POLLIN, 0}, {near.fd(), POLLIN, 0}, {stop_.fd(), POLLIN, 0}};
    if (::poll(watched, 3, -1) <= 0) continue;
    const bool answer = watched[0].revents != 0;
    std::string bytes;
    EZ_ASSIGN(const bool open, (answer ? far : near).receive_ready(bytes));
    EZ_TRY((answer ? near : far).send_all(bytes, within(kTunnelPatienceUs)));
    if (!open) break;
  }
  return {};
}

}  // namespace ez::http
