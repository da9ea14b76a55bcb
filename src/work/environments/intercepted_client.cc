#include "environments/intercepted_client.h"

#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <map>
#include <mutex>

#include "base/clock.h"
#include "base/formatted.h"
#include "environments/relay.h"
#include "http/tls.h"

namespace ez::environments {
namespace {

constexpr std::int64_t kProxyCertificateMs = 365LL * 24 * 3'600'000;
constexpr std::size_t kMaxCertifiedHosts = 256;  // that are kept
constexpr char kTlsHandshake = 0x16;

security::CertifiedKey certified(security::CertificateOrder order, const security::CertifiedKey* issuer) {
  security::CertifiedKey out{security::Key::generate(security::KeyType::kP256), {}};
  order.now_ms = system_clock().now_ms();
  order.lifetime_ms = kProxyCertificateMs;
  auto issued = security::issue_certificate(order, out.key, issuer == nullptr ? out : *issuer);
  if (issued.ok()) out.chain.push_back(std::move(*issued));
  return out;
}

const security::CertifiedKey& proxy_authority() {
  static const security::CertifiedKey authority =
      certified({security::CertificateOrder::Use::kAuthority, "ez registry proxy"}, nullptr);
  return authority;
}

std::shared_ptr<http::TlsContext> context_for(const std::string& host) {
  static std::mutex mutex;
  static std::map<std::string, std::shared_ptr<http::TlsContext>> contexts;
  const std::lock_guard lock(mutex);
  if (contexts.size() > kMaxCertifiedHosts) contexts.clear();
  std::shared_ptr<http::TlsContext>& context = contexts[host];
  if (context) return context;
  const security::CertifiedKey key =
      certified({.use = security::CertificateOrder::Use::kServer, .common_name = "registry", .hosts = {host}},
                &proxy_authority());
  if (key.chain.empty()) return nullptr;
  context = http::TlsContext::for_server(proxy_authority().chain.at(0));
  context->present(key);
  return context;
}

}  // namespace

std::string intercepting_authority() { return proxy_authority().chain.at(0).pem(); }

std::string status_head(int status, std::string reason) {
  std::ranges::replace_if(reason, [](char c) { return c < ' ' || c > '~'; }, '?');
  return "HTTP/1.1 " + std::to_string(status) + " " + reason + "\r\n";
}

InterceptedClient::InterceptedClient(const Connection& connection) : connection_(connection) {}

InterceptedClient::~InterceptedClient() {
  std::string wire;
  if (tls_) tls_->close(wire);
  std::ignore = send_all(connection_.socket, wire, connection_.limits.head);
}

bool InterceptedClient::is_stopped() const {
  pollfd stop{connection_.stop, POLLIN, 0};
  return ::poll(&stop, 1, 0) > 0;
}

bool InterceptedClient::receive(std::chrono::steady_clock::time_point end) {
  std::array<char, 4096> piece{};
  if (!wait_readable(connection_.socket, connection_.stop, end)) return false;
  const ssize_t got = ::recv(connection_.socket, piece.data(), piece.size(), 0);
  if (got <= 0) return false;
  if (!std::exchange(has_begun_, true) && piece[0] == kTlsHandshake) {
    context_ = context_for(connection_.first.host);
    if (!context_) return false;
    tls_ = std::make_unique<http::TlsSession>(*context_, "");
  }
  const std::string_view came(piece.data(), static_cast<std::size_t>(got));
  if (!tls_) {
    received_ += came;
    return true;
  }
  std::string wire;
  const Status read = tls_->receive(came, received_, wire);
  return send_all(connection_.socket, wire, connection_.limits.head) && read.ok() && !tls_->closed_by_peer();
}

std::optional<ProxyRequest> InterceptedClient::next_request() {
  if (!connection_.first.tunnel) {
    is_head_ = connection_.first.method == "HEAD";
    return std::exchange(has_begun_, true) ? std::nullopt : std::optional(connection_.first);
  }
  const auto end = std::chrono::steady_clock::now() + connection_.limits.head;
  while (!received_.contains("\r\n\r\n")) {
    if (received_.size() > kMaxProxyHead || !receive(end)) return std::nullopt;
  }
  std::string head = received_.substr(0, received_.find("\r\n\r\n") + 4);
  received_.erase(0, head.size());
  const std::size_t target = head.find(' ') + 1;
  if (head[target] != '/') return std::nullopt;
  auto request = parse_proxy_request(head.insert(target, "http://" + connection_.first.authority()));
  if (!request.ok()) return std::nullopt;
  is_head_ = request->method == "HEAD";
  return std::move(*request);
}

std::optional<std::string> InterceptedClient::read_body(std::size_t bytes) {
  const auto end = std::chrono::steady_clock::now() + connection_.limits.head;
  while (received_.size() < bytes) {
    if (!receive(end)) return std::nullopt;
  }
  std::string body = received_.substr(0, bytes);
  received_.erase(0, bytes);
  return body;
}

bool InterceptedClient::send(std::string_view bytes) {
  std::string wire;
  if (tls_ && !tls_->send(bytes, wire)) return false;
  return send_all(connection_.socket, tls_ ? wire : bytes, connection_.limits.idle);
}

std::string InterceptedClient::chunk(std::string_view bytes) {
  return formatted("{:x}\r\n", bytes.size()).append(bytes).append("\r\n");
}

// Many clients show nothing but the status line: the reason is in it.
bool InterceptedClient::fail(int status, const std::string& why) {
  connection_.report(why, status < 500);
  const std::string body = "ez: " + why + "\n";
  send(status_head(status, why) + "Connection: close\r\nContent-Length: " + std::to_string(body.size()) +
       "\r\n\r\n" + (is_head_ ? "" : body));
  return false;
}

std::string InterceptedClient::connection_line() const {
  return connection_.first.tunnel ? "" : "Connection: close\r\n";
}

}  // namespace ez::environments
