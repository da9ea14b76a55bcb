#include "cluster/relay/relay.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>

#include "base/thread_name.h"
#include "cluster/relay/caller.h"
#include "http/gate.h"
#include "http/preview_host.h"
#include "http/problem.h"

namespace ez::cluster {
namespace {

using namespace std::chrono_literals;

constexpr auto kRelayIdle = 75s;  // these four as the server has them
constexpr auto kRelayHead = 10s;
constexpr auto kRelayWrite = 30s;
constexpr auto kRelayLinger = 2s;
constexpr auto kRelayConnect = 1s;
constexpr auto kRelayLook = 500ms;  // whether the one that is waited for still leads
constexpr auto kRelayRetry = 20ms;
constexpr std::size_t kRelayAheadBytes = 64 * 1024;
constexpr char kHopHeader[] = "Ez-Relay-Hop";
constexpr std::size_t kMaxHops = 2;  // the second for a member that has just won, or just lost

struct UnkeptBody final : http::BodySink {
  Status body(std::string_view) override { return {}; }
};

// One direction of a connection. The parser only finds where messages end; their bytes go on as they came.
struct RelaySide {
  explicit RelaySide(http::Parser::Kind kind) : parser(kind) {}

  // Moves what has come of the message, or of its head, to `parsed`.
  Status parse(bool head_only) {
    UnkeptBody body;
    std::size_t used = 0;
    while (used < unparsed.size() && !(head_only ? parser.head_done() : parser.done())) {
      EZ_ASSIGN(const std::size_t more, parser.feed(std::string_view(unparsed).substr(used), &body));
      if (more == 0) break;
      used += more;
    }
    parsed.append(unparsed, 0, used);
    unparsed.erase(0, used);
    return {};
  }

  bool receive() {
    const auto open = wire.receive_ready(unparsed);
    return open.ok() && *open;
  }

  // To a head that is all of `parsed`.
  void add_header(std::string_view name, std::string_view value) {
    parsed.resize(parsed.size() - 2);
    http::append_header(parsed, name, value);
    parsed += "\r\n";
  }

  http::Wire wire;
  http::Parser parser;
  std::string unparsed, parsed;
};

class RelayedConnection {
 public:
  RelayedConnection(http::Wire wire, std::string address, const RelaySettings& settings,
                    const Cancellation& stop)
      : settings_(settings), stop_(stop) {
    client_.wire = std::move(wire);
    caller_.address = std::move(address);
  }

  void serve() {
    if (settings_.tls) {
      auto early = client_.wire.accept_tls(*settings_.tls, within(kRelayHead));
      if (!early.ok()) return;
      client_.unparsed = std::move(*early);
      if (const auto& peer = client_.wire.tls()->peer()) caller_.certificate = peer->pem();
    }
    while (keep_alive_) {
      const Status served = serve_request();
      if (served.ok()) continue;
      keep_alive_ = false;
      if (!answering_) refuse(served.error());
    }
    // Unread bytes would make the close a reset, which may overtake the answer.
    ::shutdown(client_.wire.fd(), SHUT_WR);
    const auto until = within(kRelayLinger);
    while (await_client(until)) client_.unparsed.clear();
  }

 private:
  http::WaitLimits within(std::chrono::microseconds time) const {
    return {system_clock().monotonic_us() + time.count(), {&stop_}};
  }
  const http::Head& request() const { return client_.parser.head(); }

  bool await_client(const http::WaitLimits& limits) {
    const auto left_ms = static_cast<int>((limits.deadline_us - system_clock().monotonic_us()) / 1000);
    pollfd watched[] = {{client_.wire.fd(), POLLIN, 0}, {stop_.fd(), POLLIN, 0}};
    return left_ms > 0 && ::poll(watched, 2, left_ms) != 0 && !stop_.cancelled() && client_.receive();
  }

  // False: no request came.
  Result<bool> read_head() {
    answering_ = false;
    client_.parser.reset();
    client_.parsed.clear();
    if (client_.unparsed.empty() && !await_client(within(kRelayIdle))) return false;
    const auto until = within(kRelayHead);
    do {
      EZ_TRY(client_.parse(true));
    } while (!client_.parser.head_done() && await_client(until));
    return client_.parser.head_done();
  }

  Status serve_request() {
    EZ_ASSIGN(keep_alive_, read_head());
    if (!keep_alive_) return {};
    keep_alive_ = request().keep_alive && request().http11;
    // For this member's own answers and its signature; the leader gets the head as it came.
    std::string& asked = client_.parser.head().target;
    const std::string path = asked.substr(0, asked.find('?'));
    asked.replace(0, path.size(), http::without_prefix(path, settings_.prefix));
    EZ_ASSIGN(const http::Target target, http::split_target(request().target));
    const bool only_reads = request().method == http::Method::kGet && client_.parser.done();
    const bool for_ez = only_reads && http::preview_name_of(request().headers).empty();
    if (for_ez && (target.path == "/healthz" || target.path == "/readyz")) return answer_probe(target.path);
    const auto relayed_for = request().headers.find(kCallerHeader);
    const std::string caller = relayed_for ? std::string(*relayed_for) : describe_caller(target);
    const bool asks_status = for_ez && target.path == kStatusPath;
    const bool may_hop = request().headers.count(kHopHeader) < kMaxHops;
    if (!relayed_for && may_hop) {
      if (for_ez && caller_.host_checked) {
        EZ_ASSIGN(const auto own, settings_.answer_here(request(), caller));
        if (own) return answer(*own);
      }
      client_.add_header(kCallerHeader, caller);
    }
    client_.add_header(kHopHeader, "1");
    const std::string head = std::exchange(client_.parsed, {});
    const auto until = within(settings_.hold);
    do {
      if (asks_status) {
        EZ_ASSIGN(const auto own, settings_.answer_status(request(), caller));
        if (own) return answer(*own);
      }
      if (!may_hop) break;
      const LeaderView view = settings_.leader();
      if (connect(view)) {
        Status passed = pass_on(head);
        if (passed.ok() || answering_ || !only_reads) return passed;
        leader_.wire = {};
      } else if (!view.in_touch) {
        why_not_ = ": the cluster's store does not answer it";
        break;
      }
    } while (system_clock().monotonic_us() < until.deadline_us && !stop_.wait_for(kRelayRetry));
    return no_leader();
  }

  std::string describe_caller(const http::Target& target) {
    const std::string_view host = http::host_of(
        target.authority.empty() ? request().headers.find("host").value_or("") : target.authority);
    caller_.host_checked = http::is_loopback_name(host) || http::calls_by_address(host, request().headers) ||
                           std::ranges::any_of(settings_.hosts, [host](const std::string& name) {
                             return http::same_name(name, host);
                           });
    return sign_caller(settings_.secret, caller_, request().method, target.path);
  }

  bool connect(const LeaderView& view) {
    if (view.self) keep_alive_ = false;  // the client's next connection needs no relay
    if (leader_.wire && view.url == leader_url_ && leader_.wire.fresh()) return true;
    const auto address = http::parse_server_address(view.url);
    if (!address.ok()) return false;
    auto wire = http::Wire::connect(*address, settings_.to_leader, within(kRelayConnect));
    why_not_ = wire.ok() ? "" : ": " + wire.error().message();
    if (!wire.ok()) return false;
    leader_.wire = std::move(*wire);
    leader_url_ = view.url;
    return true;
  }

  Status pass_on(const std::string& head) {
    const Error lost(Code::OutcomeUnknown, "the leader was lost while the request was on its way");
    leader_.parser.reset(request().method == http::Method::kHead);
    leader_.unparsed.clear();
    leader_.parsed.clear();
    client_.parsed = head;
    bool sending = true;  // until the leader answers early
    int doubts = 0;
    while (!leader_.parser.done()) {
      if (sending) EZ_TRY(client_.parse(false));
      if (const std::string bytes = std::exchange(client_.parsed, {}); !bytes.empty()) {
        const auto sent = leader_.wire.send_all(bytes, within(kRelayWrite));
        sending = sent.ok();
      }
      const bool takes_more = client_.unparsed.size() < kRelayAheadBytes;
      pollfd watched[] = {{leader_.wire.fd(), POLLIN, 0},
                          {takes_more ? client_.wire.fd() : -1, POLLIN, 0},
                          {stop_.fd(), POLLIN, 0}};
      if (::poll(watched, 3, static_cast<int>(kRelayLook.count())) == 0)
        doubts = sending && settings_.leader().url == leader_url_ ? 0 : doubts + 1;
      if (stop_.cancelled() || doubts == 2) return lost;
      if (watched[0].revents != 0) {
        const bool open = leader_.receive();
        if (!pass_back().ok() || (!open && !leader_.parser.done())) return lost;
      } else if (watched[1].revents != 0 && !client_.receive()) {
        answering_ = true;  // nobody is left to tell; the leader sees its connection end
        return lost;
      }
    }
    if (leader_.parser.head().status == 101) return carry_both_ways();
    keep_alive_ = keep_alive_ && sending && client_.parser.done() && leader_.parser.head().keep_alive;
    return {};
  }

  // What follows a change of protocol: a preview's WebSocket, or its tunnel. Ends with either connection.
  Status carry_both_ways() {
    const auto pass = [](RelaySide& from, RelaySide& to) {
      const bool open = to.wire.congested() || from.receive();
      return to.wire.send_ready(std::exchange(from.unparsed, {})).ok() && open;
    };
    while (pass(leader_, client_) && pass(client_, leader_) && settings_.leader().url == leader_url_) {
      EZ_TRY(http::await_wires(
          {{leader_.wire, !client_.wire.congested()}, {client_.wire, !leader_.wire.congested()}},
          within(kRelayLook)));
    }
    keep_alive_ = false;
    leader_.wire = {};
    return {};
  }

  Status pass_back() {
    while (!leader_.parser.head_done()) {
      EZ_TRY(leader_.parse(true));
      if (!leader_.parser.head_done()) return {};
      if (leader_.parser.head().status == 100) {
        EZ_TRY(client_.wire.send_all(std::exchange(leader_.parsed, {}), within(kRelayWrite)));
        leader_.parser.reset();
      } else if (!keep_alive_ && leader_.parser.head().keep_alive && leader_.parser.head().status != 101) {
        leader_.add_header("Connection", "close");
      }
    }
    EZ_TRY(leader_.parse(false));
    answering_ = true;
    return client_.wire.send_all(std::exchange(leader_.parsed, {}), within(kRelayWrite));
  }

  Error no_leader() const {
    return Error(Code::NotLeader, "this member reaches no leader of its cluster" + why_not_,
                 "Send the request again, or to another member; if it lasts, check the cluster's store.");
  }

  // Ready also during an election, which a request waits for.
  Status answer_probe(std::string_view path) {
    const LeaderView view = settings_.leader();
    const bool ready = path == "/healthz" || (view.in_touch && (view.url.empty() || connect(view)));
    http::ClientAnswer probe{ready ? 200 : 503, {}, R"({"status":"not ready","code":"NOT_LEADER"})"};
    if (ready) probe.body = path == "/healthz" ? R"({"status":"ok"})" : R"({"status":"ready"})";
    probe.headers.add("Content-Type", "application/json");
    return answer(probe);
  }

  void refuse(const Error& error) {
    http::ClientAnswer problem{info(error.code()).http_status, {}, http::problem_json(error, "")};
    problem.headers.add("Content-Type", http::kProblemType);
    if (error.retry()) problem.headers.add("Retry-After", "1");
    (void)answer(problem);
  }

  Status answer(const http::ClientAnswer& given) {
    std::string out = "HTTP/1.1 " + std::to_string(given.status) + " ";
    out.append(http::reason_phrase(given.status)).append("\r\n");
    for (std::size_t i = 0; i < given.headers.size(); ++i) {
      const auto [name, value] = given.headers.at(i);
      if (!http::list_contains("content-length,transfer-encoding,connection", name))
        http::append_header(out, name, value);
    }
    http::append_header(out, "Content-Length", std::to_string(given.body.size()));
    if (!keep_alive_) http::append_header(out, "Connection", "close");
    answering_ = true;
    return client_.wire.send_all(out + "\r\n" + given.body, within(kRelayWrite));
  }

  const RelaySettings& settings_;
  const Cancellation& stop_;
  Caller caller_;
  RelaySide client_{http::Parser::Kind::kRequest}, leader_{http::Parser::Kind::kResponse};
  std::string leader_url_, why_not_;
  bool keep_alive_ = true;
  bool answering_ = false;  // the client has a part of an answer
};

}  // namespace

Relay::~Relay() {
  close();
  stop_.cancel();
}

void Relay::open(RelaySettings settings) {
  close();
  closing_.emplace();
  acceptor_ = std::jthread(
      [this, shared = std::make_shared<const RelaySettings>(std::move(settings))] { accept_all(shared); });
}

void Relay::close() {
  if (closing_) closing_->cancel();
  acceptor_ = {};
}

void Relay::accept_all(const std::shared_ptr<const RelaySettings>& settings) {
  name_thread("ez-relay");
  pollfd watched[] = {{socket_, POLLIN, 0}, {closing_->fd(), POLLIN, 0}};
  for (; !closing_->cancelled(); ::poll(watched, 2, -1)) {
    http::Wire accepted(::accept4(socket_, nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC));
    if (!accepted && errno != EAGAIN) (void)closing_->wait_for(kRelayRetry);
    carriers_.remove_if([](const Carrier& each) { return each.done.load(); });
    if (!accepted || carriers_.size() >= kMaxRelayed) continue;
    const std::string address = http::peer_address_of(accepted.fd());
    if (!settings->limiter->connect(address)) continue;
    const int on = 1;
    (void)::setsockopt(accepted.fd(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    Carrier& carrier = carriers_.emplace_back();
    try {
      carrier.thread =
          std::jthread([this, &carrier, settings, address, wire = std::move(accepted)]() mutable {
            RelayedConnection(std::move(wire), address, *settings, stop_).serve();
            settings->limiter->disconnect(address);
            carrier.done = true;
          });
    } catch (const std::system_error&) {  // the system allows no more threads
      settings->limiter->disconnect(address);
      carrier.done = true;
    }
  }
}

}  // namespace ez::cluster
