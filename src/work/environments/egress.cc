#include "environments/egress.h"

#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <list>
#include <mutex>
#include <optional>
#include <set>
#include <sstream>
#include <thread>

#include "base/wake.h"
#include "config/network_list.h"
#include "environments/proxy_request.h"
#include "environments/read_only_host.h"
#include "environments/registry_proxy.h"
#include "environments/relay.h"

namespace ez::environments {
namespace {

using config::NetworkList;
using std::chrono::milliseconds;

enum class HeadEnd { kWhole, kTooLarge, kBroken };

// Reads up to and with an empty line; nothing behind it is taken.
HeadEnd read_head(int from, int stop, milliseconds patience, std::string& out) {
  const auto end = std::chrono::steady_clock::now() + patience;
  std::array<char, 4096> piece;
  while (true) {
    if (!wait_readable(from, stop, end)) return HeadEnd::kBroken;
    const ssize_t seen = ::recv(from, piece.data(), piece.size(), MSG_PEEK);
    if (seen < 0 && (errno == EINTR || errno == EAGAIN)) continue;
    if (seen <= 0) return HeadEnd::kBroken;
    const std::size_t before = out.size();
    out.append(piece.data(), static_cast<std::size_t>(seen));
    const std::size_t close = out.find("\r\n\r\n", before < 3 ? 0 : before - 3);
    if (close != std::string::npos) out.resize(close + 4);
    const ssize_t taken = ::recv(from, piece.data(), out.size() - before, 0);
    if (taken != static_cast<ssize_t>(out.size() - before)) return HeadEnd::kBroken;
    if (close != std::string::npos) return HeadEnd::kWhole;
    if (out.size() > kMaxProxyHead) return HeadEnd::kTooLarge;
  }
}

bool is_ecosystem(const std::string& entry) {
  return std::ranges::contains(config::ecosystems(), entry, &config::Ecosystem::name);
}

// A name that is looked up, by a thread that nobody has to wait for: name servers may take their time.
struct Lookup {
  Wake done;
  std::atomic<bool> found{false};  // a descriptor orders no memory
  std::vector<Address> addresses;  // once `found` is set
};

}  // namespace

EgressSite site_of_process() {
  const auto variable = [](const char* name) {
    const char* text = std::getenv(name);  // NOLINT(concurrency-mt-unsafe): nobody sets them
    return std::string(text == nullptr ? "" : text);
  };
  EgressSite site;
  std::string hosts = variable("EZ_INTERNAL_HOSTS");
  std::replace(hosts.begin(), hosts.end(), ',', ' ');
  std::istringstream words(hosts);
  for (std::string word; words >> word;) site.internal.push_back(word);
  site.proxy = variable("https_proxy");
  if (site.proxy.empty()) site.proxy = variable("HTTPS_PROXY");
  return site;
}

Status check_site(const EgressSite& site) {
  if (const auto list = NetworkList::parse(site.internal); !list.ok())
    return list.error().in("EZ_INTERNAL_HOSTS");
  if (!site.proxy.empty()) EZ_TRY(parse_proxy_address(site.proxy));
  return {};
}

bool EgressRules::intercepts() const {
  return (registries && registries->ends_tls()) ||
         (reads_ecosystems_only && std::ranges::any_of(allow, is_ecosystem));
}

class Egress::Impl {
 public:
  Impl(UniqueFd listener, NetworkList allow, NetworkList writable, NetworkList internal,
       std::optional<ProxyAddress> proxy, const EgressRules& rules, Report report, const EgressLimits& limits,
       EgressOutside outside)
      : listener_(std::move(listener)),
        allow_(std::move(allow)),
        writable_(std::move(writable)),
        internal_(std::move(internal)),
        proxy_(std::move(proxy)),
        setting_(rules.setting),
        refusal_(rules.refusal),
        on_connect_(rules.on_connect),
        watch_(rules.watch),
        allows_any_host_(rules.allows_any_host),
        registries_(rules.registries),
        site_(rules.site),
        direct_{true, rules.direct_host, rules.direct_port},
        report_(std::move(report)),
        limits_(limits),
        outside_(std::move(outside)),
        thread_([this] { accept_all(); }) {}

  ~Impl() {
    stop_.notify();
    thread_.join();
    for (Client& client : clients_) client.thread.join();
  }

 private:
  struct Client {
    std::atomic<bool> over{false};
    std::thread thread;
  };

  void accept_all() {
    while (true) {
      const int listener = clients_.size() < limits_.connections ? listener_.get() : -1;
      std::array<pollfd, 3> fds{
          {{stop_.descriptor(), POLLIN, 0}, {ended_.descriptor(), POLLIN, 0}, {listener, POLLIN, 0}}};
      if (::poll(fds.data(), fds.size(), -1) < 0) continue;
      if (fds[0].revents != 0) return;
      if (fds[1].revents != 0) {
        ended_.drain();
        clients_.remove_if([](Client& client) {
          if (!client.over) return false;
          client.thread.join();
          return true;
        });
      }
      if (fds[2].revents == 0) continue;
      UniqueFd socket(::accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC));
      if (!socket.valid()) continue;
      Client& client = clients_.emplace_back();
      client.thread = std::thread([this, &client, own = std::move(socket)]() mutable {
        serve(own.get());
        own.reset();
        client.over = true;
        ended_.notify();
      });
    }
  }

  [[nodiscard]] InterceptedClient::Connection intercepted(int client, const ProxyRequest& request) {
    const auto report = [this, &request](const std::string& trouble, bool is_refusal) {
      if (on_connect_ && !is_refusal) on_connect_(request.host, request.port, trouble.empty());
      if (!trouble.empty()) tell(request, (is_refusal ? "refused: " : "not reached: ") + trouble);
    };
    return {client, stop_.descriptor(), request, site_, limits_, report};
  }

  void serve_registry(int client, const ProxyRequest& request) {
    registries_->serve(intercepted(client, request), allow_.allows(request.host, request.port));
  }

  [[nodiscard]] bool confirm_tunnel(int client, const ProxyRequest& request) const {
    return !request.tunnel || send_all(client, "HTTP/1.1 200 Connection established\r\n\r\n", limits_.head);
  }

  void serve(int client) {
    if (!direct_.host.empty()) return serve_registry(client, direct_);
    std::string head;
    const HeadEnd end = read_head(client, stop_.descriptor(), limits_.head, head);
    if (end == HeadEnd::kTooLarge)
      answer(client, "431 Request Header Fields Too Large", "the request's headers are too large");
    if (end != HeadEnd::kWhole) return;
    const auto request = parse_proxy_request(head);
    if (!request.ok()) return answer(client, "400 Bad Request", request.error().message());
    const bool is_listed = allows_any_host_ || allow_.allows(request->host, request->port);
    if (registries_ && registries_->answers_for(*request, is_listed)) {
      if (confirm_tunnel(client, *request)) serve_registry(client, *request);
      return;
    }
    if (!is_listed) {
      if (refusal_) return refuse(client, *request, refusal_(request->authority()));
      return refuse(client, *request,
                    request->host + " is not in " + setting_ + ": add " +
                        config::network_entry_for(request->host, request->port));
    }
    if (!allows_any_host_ && !writable_.allows(request->host, request->port)) {
      if (confirm_tunnel(client, *request)) serve_read_only_host(intercepted(client, *request));
      return;
    }
    const bool may_be_inside = internal_.allows(request->host, request->port);
    const bool by_proxy = proxy_ && !may_be_inside;
    const std::string& host = by_proxy ? proxy_->host : request->host;
    const std::vector<Address> addresses = find(host, by_proxy ? proxy_->port : request->port);
    if (addresses.empty()) return unreachable(client, *request, host + " is not known to any name server");
    // A proxy looks names up itself; what is no name is known here.
    if (!may_be_inside && any_inside(by_proxy ? read_address(request->host) : addresses)) {
      return refuse(client, *request,
                    request->host +
                        " has an address inside this network; who runs the worker can allow it: "
                        "EZ_INTERNAL_HOSTS=" +
                        config::network_entry_for(request->host, request->port));
    }
    const UniqueFd server = connect_first(addresses, limits_.connect, stop_.descriptor());
    if (!server.valid()) return unreachable(client, *request, host + " does not answer");
    if (by_proxy ? !open_by_proxy(client, server.get(), *request) : !open(client, server.get(), *request))
      return;
    if (on_connect_) on_connect_(request->host, request->port, true);
    const auto watch = watch_ ? watch_(request->host, request->port, stop_.descriptor()) : nullptr;
    const bool has_lasted = relay(client, server.get(), stop_.descriptor(), limits_.idle,
                                  request->tunnel ? RelayWay::kNoLimit : request->body_bytes, watch.get());
    if (on_connect_ && !has_lasted) on_connect_(request->host, request->port, false);
  }

  [[nodiscard]] bool any_inside(const std::vector<Address>& addresses) const {
    return std::any_of(addresses.begin(), addresses.end(), [&](const Address& address) {
      return !outside_.internal_kind(*address.get()).empty();
    });
  }

  bool open(int client, int server, const ProxyRequest& request) const {
    return request.tunnel ? send_all(client, "HTTP/1.1 200 Connection established\r\n\r\n", limits_.head)
                          : send_all(server, request.for_server(), limits_.head);
  }

  bool open_by_proxy(int client, int server, const ProxyRequest& request) {
    if (!send_all(server, request.for_proxy(proxy_->authorization), limits_.head)) return false;
    if (!request.tunnel) return true;
    std::string head;
    if (read_head(server, stop_.descriptor(), limits_.connect, head) != HeadEnd::kWhole) {
      unreachable(client, request, "the proxy " + proxy_->host + " does not answer as one");
      return false;
    }
    const std::string status = head.substr(0, head.find("\r\n"));
    const std::size_t code = status.find(' ');
    if (code == std::string::npos || status.compare(code + 1, 1, "2") != 0) {
      unreachable(client, request, "the proxy " + proxy_->host + " says: " + status.substr(0, 200));
      return false;
    }
    return send_all(client, "HTTP/1.1 200 Connection established\r\n\r\n", limits_.head);
  }

  std::vector<Address> find(const std::string& host, std::uint16_t port) const {
    const auto lookup = std::make_shared<Lookup>();
    std::thread([lookup, host, port, look_up = outside_.look_up] {
      lookup->addresses = look_up(host, port);
      lookup->found = true;
      lookup->done.notify();
    }).detach();
    const auto end = std::chrono::steady_clock::now() + limits_.connect;
    const bool found = wait_readable(lookup->done.descriptor(), stop_.descriptor(), end) && lookup->found;
    return found ? lookup->addresses : std::vector<Address>();
  }

  void refuse(int client, const ProxyRequest& request, const std::string& why) {
    tell(request, "refused: " + why);
    answer(client, "403 " + why, why);
  }

  void unreachable(int client, const ProxyRequest& request, const std::string& why) {
    if (on_connect_) on_connect_(request.host, request.port, false);
    tell(request, "not reached: " + why);
    answer(client, "502 " + why, why);
  }

  // Many clients show nothing but the status line: the reason is in it.
  void answer(int client, std::string status, const std::string& why) const {
    std::replace_if(status.begin(), status.end(), [](char c) { return c < ' ' || c > '~'; }, '?');
    const std::string body = "ez: " + why + "\n";
    if (!send_all(client,
                  "HTTP/1.1 " + status + "\r\nContent-Type: text/plain; charset=utf-8\r\nContent-Length: " +
                      std::to_string(body.size()) + "\r\nConnection: close\r\n\r\n" + body,
                  limits_.head))
      return;
    // A socket that is closed with unread bytes takes the answer back.
    ::shutdown(client, SHUT_WR);
    std::array<char, 4096> rest;
    const auto end = std::chrono::steady_clock::now() + std::min(limits_.head, milliseconds(1'000));
    while (wait_readable(client, stop_.descriptor(), end) &&
           ::recv(client, rest.data(), rest.size(), 0) > 0) {
    }
  }

  void tell(const ProxyRequest& request, const std::string& what) {
    const std::lock_guard lock(mutex_);
    if (told_.size() > kMaxReports || !told_.insert(request.authority()).second) return;
    if (told_.size() > kMaxReports)
      report_("network: more hosts were refused or not reached; they are not listed");
    else
      report_("network: " + request.authority() + " was " + what);
  }

  const UniqueFd listener_;
  const NetworkList allow_;
  const NetworkList writable_;  // those of them to which anything may be sent
  const NetworkList internal_;
  const std::optional<ProxyAddress> proxy_;
  const std::string setting_;
  const decltype(EgressRules::refusal) refusal_;
  const decltype(EgressRules::on_connect) on_connect_;
  const decltype(EgressRules::watch) watch_;
  const bool allows_any_host_;
  const std::shared_ptr<const RegistryProxy> registries_;
  const EgressSite site_;
  const ProxyRequest direct_;
  const Report report_;
  const EgressLimits limits_;
  const EgressOutside outside_;
  const Wake stop_;
  const Wake ended_;
  std::mutex mutex_;
  std::set<std::string> told_;
  std::list<Client> clients_;  // of thread_, then of the destructor
  std::thread thread_;         // the last: it uses all of the above
};

Egress::Egress(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
Egress::~Egress() = default;

Result<std::unique_ptr<Egress>> Egress::serve(UniqueFd listener, const EgressRules& rules, Report report,
                                              const EgressLimits& limits, EgressOutside outside) {
  EZ_TRY(check_site(rules.site));
  EZ_ASSIGN(NetworkList allow, NetworkList::parse(rules.allow));
  std::vector<std::string> named = rules.allow;
  if (rules.reads_ecosystems_only) std::erase_if(named, is_ecosystem);
  EZ_ASSIGN(NetworkList writable, NetworkList::parse(named));
  EZ_ASSIGN(NetworkList internal, NetworkList::parse(rules.site.internal));
  std::optional<ProxyAddress> proxy;
  if (!rules.site.proxy.empty()) {
    EZ_ASSIGN(proxy, parse_proxy_address(rules.site.proxy));
  }
  return std::unique_ptr<Egress>(new Egress(
      std::make_unique<Impl>(std::move(listener), std::move(allow), std::move(writable), std::move(internal),
                             std::move(proxy), rules, std::move(report), limits, std::move(outside))));
}

Variables egress_variables(std::uint16_t port, const Variables& given) {
  const std::string number = std::to_string(port);
  const std::string url = "http://127.0.0.1:" + number;
  const std::string none = "localhost,127.0.0.1,::1";
  // Java's own client and Gradle read these; Maven's reads them when it is told to.
  std::string java;
  for (const char* scheme : {"http", "https"}) {
    java += std::string("-D") + scheme + ".proxyHost=127.0.0.1 -D" + scheme + ".proxyPort=" + number + " ";
  }
  // The setting has a new name since Maven 3.10.
  java +=
      "-Daether.connector.http.useSystemProperties=true -Daether.transport.apache.useSystemProperties=true";
  Variables out =
      {{"HTTPS_PROXY", url},       {"HTTP_PROXY", url},         {"https_proxy", url},
       {"http_proxy", url},        {"NO_PROXY", none},          {"no_proxy", none},
       {"YARN_HTTPS_PROXY", url},                                // since version 2 it reads no others
       {"YARN_HTTP_PROXY", url},   {"NODE_USE_ENV_PROXY", "1"},  // fetch() of Node.js since 22.21 and 24
       {"JAVA_TOOL_OPTIONS", java}};
  for (const auto& [name, value] : given) {
    const auto own = std::find_if(out.begin(), out.end(),
                                  [&wanted = name](const auto& one) { return one.first == wanted; });
    if (own == out.end()) continue;
    if (name == "JAVA_TOOL_OPTIONS" && !value.empty()) {
      own->second += " " + value;  // of two that say the same, Java takes the last
    } else if (name != "JAVA_TOOL_OPTIONS") {
      out.erase(own);
    }
  }
  return out;
}

}  // namespace ez::environments
