#include "worker/preview/tunnels.h"

#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>
#include <utility>

#include "base/clock.h"
#include "base/thread_name.h"
#include "protocol/repository_calls.h"

namespace ez::agents {
namespace {

constexpr int kSpareTunnels = 4;
constexpr int kTunnelProbeS = 20;  // a router forgets a connection that is silent for minutes
constexpr std::int64_t kTunnelStallUs = 60'000'000;
constexpr std::chrono::milliseconds kTunnelPause{250};

http::WaitLimits tunnel_limits(const Cancellation& stop) {
  return {system_clock().monotonic_us() + kTunnelStallUs, {&stop}};
}

void set_socket_option(int socket, int level, int name, int value) {
  (void)::setsockopt(socket, level, name, &value, sizeof value);
}

}  // namespace

http::ClientRequest preview_request(http::Method method, std::string target, const std::string& lease_key) {
  http::ClientRequest request;
  request.method = method;
  request.target = std::move(target);
  request.headers.emplace_back(protocol::kLeaseKeyHeader, lease_key);
  return request;
}

PreviewTunnels::PreviewTunnels(http::Client& server, std::string lease_key, std::string own_host,
                               Connect connect)
    : server_(server),
      lease_key_(std::move(lease_key)),
      own_host_(std::move(own_host)),
      connect_(std::move(connect)),
      connected_us_(system_clock().monotonic_us()) {
  count_busy(0);
}

PreviewTunnels::~PreviewTunnels() {
  {
    const std::lock_guard lock(mutex_);
    stop_.cancel();  // no thread is added from here on
  }
  threads_.clear();
}

std::optional<Error> PreviewTunnels::given_up() const {
  const std::lock_guard lock(mutex_);
  return given_up_;
}

void PreviewTunnels::count_busy(int change) {
  const std::lock_guard lock(mutex_);
  busy_ += change;
  const auto wanted = std::min(static_cast<std::size_t>(busy_ + kSpareTunnels), kMaxPreviewTunnels);
  try {
    while (!stop_.cancelled() && threads_.size() < wanted) threads_.emplace_back([this] { keep_one(); });
  } catch (const std::system_error& refused) {  // the system allows no more threads
    if (threads_.empty()) given_up_ = Error(Code::Overloaded, refused.what());
  }
}

void PreviewTunnels::keep_one() {
  name_thread("ez-preview");
  do {
    Result<http::Tunnel> tunnel = open();
    std::unique_lock lock(mutex_);
    if (!tunnel.ok()) {
      const bool lost = open_ == 0 && system_clock().monotonic_us() - connected_us_ > kTunnelStallUs;
      if (lost || !tunnel.error().retry()) given_up_ = tunnel.error();
      continue;
    }
    ++open_;
    lock.unlock();
    (void)carry_streams(*tunnel);  // until it is lost
    lock.lock();
    --open_;
    connected_us_ = system_clock().monotonic_us();
  } while (!stop_.wait_for(kTunnelPause));
}

Result<http::Tunnel> PreviewTunnels::open() const {
  http::ClientRequest request = preview_request(http::Method::kGet, "/v1/work/preview/tunnel", lease_key_);
  request.headers.emplace_back("Connection", "Upgrade");
  request.headers.emplace_back("Upgrade", http::kTunnelProtocol);
  if (!own_host_.empty()) request.headers.emplace_back(http::kProductHostHeader, own_host_);
  request.cancellation = &stop_;
  std::optional<http::Tunnel> tunnel;
  request.on_switch = [&tunnel](http::Wire wire, std::string came) {
    set_socket_option(wire.fd(), SOL_SOCKET, SO_KEEPALIVE, 1);
    set_socket_option(wire.fd(), IPPROTO_TCP, TCP_KEEPIDLE, kTunnelProbeS);
    set_socket_option(wire.fd(), IPPROTO_TCP, TCP_KEEPINTVL, kTunnelProbeS);
    tunnel.emplace(std::move(wire), std::move(came));
  };
  EZ_TRY(server_.send(request));
  if (!tunnel) return Error(Code::RequestInvalid, "a proxy on the way does not pass the header Upgrade on");
  return std::move(*tunnel);
}

Status PreviewTunnels::carry_streams(http::Tunnel& tunnel) {
  while (true) {
    std::string first;
    EZ_TRY(tunnel.receive(first));
    if (first.empty() && !tunnel.peer_ended()) {
      EZ_TRY(http::await_wires({{tunnel.wire(), true}}, tunnel_limits(stop_)));
      continue;
    }
    count_busy(1);
    const Status carried = carry_stream(tunnel, std::move(first));
    count_busy(-1);
    EZ_TRY(carried);
    EZ_TRY(tunnel.finish(tunnel_limits(stop_)));
  }
}

// A product that takes no connection is a stream without an answer.
Status PreviewTunnels::carry_stream(http::Tunnel& tunnel, std::string first) const {
  Result<UniqueFd> socket = connect_();
  if (!socket.ok()) return {};
  ::fcntl(socket->get(), F_SETFL, O_NONBLOCK);
  set_socket_option(socket->get(), IPPROTO_TCP, TCP_NODELAY, 1);
  http::Wire product(socket->release());
  for (std::string to_product = std::move(first);;) {
    if (!product.congested()) EZ_TRY(tunnel.receive(to_product));
    (void)product.send_ready(std::exchange(to_product, {}));  // it may answer without reading all
    if (tunnel.peer_ended()) return {};
    std::string answer;
    const Result<bool> open = tunnel.wire().congested() ? true : product.receive_ready(answer);
    EZ_TRY(tunnel.send(answer));
    if (!open.ok() || !*open) return {};
    EZ_ASSIGN(const bool ready, http::await_wires({{tunnel.wire(), !product.congested()},
                                                   {product, !tunnel.wire().congested()}},
                                                  tunnel_limits(stop_)));
    if (!ready && product.congested()) return {};
  }
}

}  // namespace ez::agents
