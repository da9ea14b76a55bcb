#include "http/loopback_relay.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>

#include "base/clock.h"
#include "base/thread_name.h"
#include "http/parser.h"

namespace ez::http {
namespace {

constexpr std::int64_t kTunnelPatienceUs = 300'000'000;  // for a side that takes nothing
constexpr std::chrono::milliseconds kAfterFailedAccept{50};

// Gives each request of a connection the server's host and path. Bodies pass as they come.
class Readdresser final : private BodySink {
 public:
  explicit Readdresser(const ServerAddress& server) : server_(server) {}

  Result<std::string> pass(std::string_view came) {
    std::string out;
    unparsed_.append(came);
    while (!unparsed_.empty()) {
      const bool in_body = parser_.head_done();
      EZ_ASSIGN(const std::size_t used, parser_.feed(unparsed_, this));
      if (in_body) {
        out.append(unparsed_, 0, used);
      } else if (parser_.head_done()) {
        EZ_TRY(append_head(out));
      }
      unparsed_.erase(0, used);
      if (parser_.done()) parser_.reset();
      if (used == 0) break;
    }
    return out;
  }

 private:
  Status body(std::string_view) override { return {}; }

  Status append_head(std::string& out) const {
    const Head& head = parser_.head();
    // A task must not reach what else the same host serves.
    const auto path = percent_decode(head.target.substr(0, head.target.find('?')), false);
    if (!head.target.starts_with('/') || !path || path->find("..") != std::string::npos)
      return Error(Code::RequestInvalid, "the target leaves the server's path");
    out.append(method_name(head.method)).append(" ").append(server_.path).append(head.target);
    out.append(head.http11 ? " HTTP/1.1\r\n" : " HTTP/1.0\r\n");
    append_header(out, "Host", server_.authority());
    for (std::size_t i = 0; i < head.headers.size(); ++i) {
      if (const auto [name, value] = head.headers.at(i); !same_name(name, "host"))
        append_header(out, name, value);
    }
    out.append("\r\n");
    return {};
  }

  const ServerAddress& server_;
  Parser parser_{Parser::Kind::kRequest};
  std::string unparsed_;
};

}  // namespace

Result<std::unique_ptr<LoopbackRelay>> LoopbackRelay::start(ClientOptions options) {
  std::unique_ptr<LoopbackRelay> tunnel(new LoopbackRelay);
  EZ_ASSIGN(tunnel->servers_, parse_server_addresses(options.server));
  EZ_ASSIGN(tunnel->listener_, Listener::bind({}));
  tunnel->options_ = std::move(options);
  tunnel->acceptor_ = std::jthread([self = tunnel.get()] { self->accept_all(); });
  return tunnel;
}

LoopbackRelay::~LoopbackRelay() { stop_.cancel(); }

std::string LoopbackRelay::url() const { return "http://127.0.0.1:" + std::to_string(listener_->port()); }

void LoopbackRelay::accept_all() {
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

Status LoopbackRelay::carry(Wire near) const {
  const auto within = [this](std::int64_t us) {
    return WaitLimits{system_clock().monotonic_us() + us, {&stop_}};
  };
  const int on = 1;
  (void)::setsockopt(near.fd(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  Result<Wire> connected = Wire();
  auto server = servers_.begin();
  for (; server != servers_.end(); ++server) {
    connected = Wire::connect(*server, options_, within(options_.connect_timeout.count() * 1000));
    if (connected.ok()) break;
  }
  EZ_ASSIGN(Wire far, std::move(connected));
  Readdresser requests(*server);
  while (!stop_.cancelled()) {
    pollfd watched[] = {{far.fd(), POLLIN, 0}, {near.fd(), POLLIN, 0}, {stop_.fd(), POLLIN, 0}};
    if (::poll(watched, 3, -1) <= 0) continue;
    const bool answer = watched[0].revents != 0;
    std::string bytes;
    EZ_ASSIGN(const bool open, (answer ? far : near).receive_ready(bytes));
    if (!answer) {
      EZ_ASSIGN(bytes, requests.pass(bytes));
    }
    EZ_TRY((answer ? near : far).send_all(bytes, within(kTunnelPatienceUs)));
    if (!open) break;
  }
  return {};
}

}  // namespace ez::http
