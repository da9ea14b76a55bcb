#include "http/wire.h"

#include <curl/curl.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <memory>
#include <utility>

#include "base/check.h"
#include "base/clock.h"
#include "http/curl_handle.h"

namespace ez::http {
namespace {

constexpr std::size_t kMaxCancellations = 3;
constexpr std::size_t kWireReadBytes = 64 * 1024;

Error broken(const std::string& what, int number) {
  return Error(Code::ServerUnreachable, what + ": " + std::strerror(number));
}

}  // namespace

Result<short> Wire::wait(short events, const WaitLimits& limits) const {
  EZ_CHECK(limits.cancellations.size() <= kMaxCancellations, "too many cancellations for one call");
  for (;;) {
    pollfd watched[1 + kMaxCancellations];
    nfds_t count = 0;
    watched[count++] = pollfd{fd_.get(), events, 0};
    for (const Cancellation* cancellation : limits.cancellations) {
      watched[count++] = pollfd{cancellation->fd(), POLLIN, 0};
    }
    const std::int64_t left_us = limits.deadline_us - system_clock().monotonic_us();
    const int wait_ms = static_cast<int>(std::clamp<std::int64_t>((left_us + 999) / 1000, 0, 3'600'000));
    const int ready = ::poll(watched, count, wait_ms);
    if (ready < 0 && errno == EINTR) continue;
    if (ready < 0) return broken("poll", errno);
    for (nfds_t i = 1; i < count; ++i) {
      if (watched[i].revents != 0) return Error(Code::CallCancelled, "the call was broken off");
    }
    if (watched[0].revents != 0) return watched[0].revents;
    if (left_us <= 0) return Error(Code::ServerUnreachable, "the server did not answer in time");
  }
}

Result<Wire> Wire::connect(const ServerAddress& address, const ClientOptions& options,
                           const WaitLimits& limits, std::string_view scheme) {
  const Proxy proxy = proxy_for(address.url(), options.proxy);
  if (proxy.url.starts_with("https://"))
    return Error(Code::ServerUnreachable, "a tunnel cannot go through the https:// proxy " + proxy.shown());
  Wire wire;
  std::string where;
  {
    CurlHandle handle;
    EZ_TRY(handle.aim("http://" + address.authority(), proxy, options));
    curl_easy_setopt(handle.easy(), CURLOPT_CONNECT_ONLY, 1L);
    curl_easy_setopt(handle.easy(), CURLOPT_HTTPPROXYTUNNEL, 1L);
    where = handle.no_connection(address.url(), scheme);
    if (const Status connected = handle.perform(limits); !connected.ok()) return connected.error().in(where);
    curl_socket_t socket = CURL_SOCKET_BAD;
    curl_easy_getinfo(handle.easy(), CURLINFO_ACTIVESOCKET, &socket);
    wire.fd_ = UniqueFd(::fcntl(socket, F_DUPFD_CLOEXEC, 0));
    if (!wire) return broken(where, errno);
  }
  if (!address.secure) return wire;
  (void)options.tls->refresh();
  if (const Status shaken = wire.shake_hands(*options.tls, address.host, limits); !shaken.ok())
    return shaken.error().in(where);
  return wire;
}

Status Wire::shake_hands(const TlsContext& context, const std::string& host, const WaitLimits& limits) {
  tls_ = std::make_unique<TlsSession>(context, host);
  EZ_TRY(tls_->receive({}, unread_, unsent_));
  for (;;) {
    EZ_TRY(send_all({}, limits));
    if (tls_->established()) return {};
    EZ_TRY(wait(POLLIN, limits));
    EZ_ASSIGN(const bool open, receive_ready(unread_));
    if (!open) return Error(Code::ServerUnreachable, "the server closed the connection during the handshake");
  }
}

Result<std::string> Wire::accept_tls(const TlsContext& context, const WaitLimits& limits) {
  EZ_TRY(shake_hands(context, "", limits));
  return std::exchange(unread_, {});
}

Status Wire::send_all(std::string_view bytes, const WaitLimits& limits) {
  std::string encrypted;
  if (tls_) {
    if (!tls_->send(bytes, unsent_)) return broken("the connection broke while sending", EPROTO);
    encrypted.swap(unsent_);
    bytes = encrypted;
  }
  while (!bytes.empty()) {
    const ssize_t n = ::send(fd_.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (n >= 0) {
      bytes.remove_prefix(static_cast<std::size_t>(n));
    } else if (errno == EAGAIN || errno == EINTR) {
      EZ_TRY(wait(POLLOUT, limits));
    } else {
      return broken("the connection broke while sending", errno);
    }
  }
  return {};
}

Status Wire::send_ready(std::string_view bytes) {
  if (!tls_) unsent_.append(bytes);
  if (tls_ && !bytes.empty() && !tls_->send(bytes, unsent_))
    return broken("the connection broke while sending", EPROTO);
  if (unsent_.empty()) return {};
  const ssize_t n = ::send(fd_.get(), unsent_.data(), unsent_.size(), MSG_NOSIGNAL);
  if (n >= 0) unsent_.erase(0, static_cast<std::size_t>(n));
  if (n >= 0 || errno == EAGAIN || errno == EINTR) return {};
  unsent_.clear();
  return broken("the connection broke while sending", errno);
}

Result<bool> await_wires(std::initializer_list<AwaitedWire> wires, const WaitLimits& limits) {
  std::vector<pollfd> watched;
  for (const auto& [wire, to_read] : wires) {
    const auto events = static_cast<short>((to_read ? POLLIN : 0) | (wire.unsent() != 0 ? POLLOUT : 0));
    if (events != 0) watched.push_back({wire.fd(), events, 0});
  }
  for (const Cancellation* each : limits.cancellations) watched.push_back({each->fd(), POLLIN, 0});
  const std::int64_t left_ms = (limits.deadline_us - system_clock().monotonic_us() + 999) / 1000;
  const int ready = ::poll(watched.data(), static_cast<nfds_t>(watched.size()),
                           static_cast<int>(std::clamp<std::int64_t>(left_ms, 0, 3'600'000)));
  if (std::ranges::any_of(limits.cancellations, &Cancellation::cancelled))
    return Error(Code::CallCancelled, "the call was broken off");
  return ready != 0;
}

Result<bool> Wire::receive_ready(std::string& bytes) {
  char buffer[kWireReadBytes];
  const ssize_t n = ::recv(fd_.get(), buffer, sizeof buffer, 0);
  if (n < 0 && errno != EINTR && errno != EAGAIN) return broken("the connection broke", errno);
  if (n <= 0) return n < 0;
  const std::string_view came(buffer, static_cast<std::size_t>(n));
  if (!tls_) {
    bytes.append(came);
    return true;
  }
  const Status received = tls_->receive(came, bytes, unsent_);
  if (received.ok()) return !tls_->closed_by_peer();
  // After the handshake a request may have left: the connection is broken like any other.
  return tls_->established() ? Error(Code::ServerUnreachable, received.error().message()) : received.error();
}

Result<std::size_t> Wire::receive(char* buffer, std::size_t size, const WaitLimits& limits) {
  if (tls_) {
    while (unread_.empty() && !tls_->closed_by_peer()) {
      EZ_TRY(wait(POLLIN, limits));
      EZ_ASSIGN(const bool open, receive_ready(unread_));
      if (!open && !tls_->closed_by_peer())
        return Error(Code::ServerUnreachable, "the server closed the connection");
    }
    const std::size_t taken = unread_.copy(buffer, size);
    unread_.erase(0, taken);
    return taken;
  }
  for (;;) {
    if (const Result<short> ready = wait(POLLIN, limits); !ready.ok()) return ready.error();
    const ssize_t n = ::recv(fd_.get(), buffer, size, 0);
    if (n >= 0) return static_cast<std::size_t>(n);
    if (errno != EINTR && errno != EAGAIN) return broken("the connection broke", errno);
  }
}

bool Wire::fresh() const {
  if (tls_ && (!unread_.empty() || tls_->closed_by_peer() || tls_->outdated())) return false;
  char byte = 0;
  return ::recv(fd_.get(), &byte, 1, MSG_PEEK | MSG_DONTWAIT) < 0 && errno == EAGAIN;
}

}  // namespace ez::http
