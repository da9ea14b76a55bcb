// Wire: one raw connection, plain or TLS, with deadlines and cancellation. One thread at a time.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/unique_fd.h"
#include "http/client.h"
#include "http/tls.h"
#include "http/url.h"

namespace ez::http {

// What ends a wait early.
struct WaitLimits {
  std::int64_t deadline_us = 0;  // monotonic
  std::vector<const Cancellation*> cancellations;
};

class Wire {
 public:
  Wire() = default;
  // A connected socket that does not block; with `tls`, after its handshake.
  explicit Wire(int fd, std::unique_ptr<TlsSession> tls = nullptr) : fd_(fd), tls_(std::move(tls)) {}
  // Gives up both again.
  [[nodiscard]] std::pair<int, std::unique_ptr<TlsSession>> release() && {
    return {fd_.release(), std::move(tls_)};
  }

  // Through a proxy (proxy.h) by CONNECT. Errors: SERVER_UNREACHABLE, CALL_CANCELLED. The look-up of a name
  // may take longer than the deadline: the system's resolver cannot be interrupted. The options outlive it;
  // by them also TLS_FAILED, ADDRESS_REFUSED. Errors name the address with `scheme`, if it is not HTTP's.
  [[nodiscard]] static Result<Wire> connect(const ServerAddress& address, const ClientOptions& options,
                                            const WaitLimits& limits, std::string_view scheme = {});

  // The server's side of TLS, on a connection that was accepted; gives what came behind the handshake. The
  // context outlives it.
  [[nodiscard]] Result<std::string> accept_tls(const TlsContext& context, const WaitLimits& limits);
  [[nodiscard]] const TlsSession* tls() const { return tls_.get(); }  // null: plain

  // Errors from here on: SERVER_UNREACHABLE (broken or too late), CALL_CANCELLED.
  // At least one byte, or 0 when the peer has closed.
  [[nodiscard]] Result<std::size_t> receive(char* buffer, std::size_t size, const WaitLimits& limits);

  // For those who wait for fd() themselves. Appends what has come, perhaps nothing; false: the peer has
  // closed.
  [[nodiscard]] Result<bool> receive_ready(std::string& bytes);
  [[nodiscard]] Status send_all(std::string_view bytes, const WaitLimits& limits);
  // Never waits: what the kernel does not take is kept for the next call, which may have no bytes of its own.
  [[nodiscard]] Status send_ready(std::string_view bytes);
  [[nodiscard]] std::size_t unsent() const { return unsent_.size(); }
  // So much is kept that the caller should stop reading what it passes on.
  [[nodiscard]] bool congested() const { return unsent_.size() >= 64 * 1024; }
  [[nodiscard]] int fd() const { return fd_.get(); }

  // Whether an unused connection is still open and silent.
  [[nodiscard]] bool fresh() const;
  [[nodiscard]] explicit operator bool() const { return fd_.valid(); }

 private:
  [[nodiscard]] Status shake_hands(const TlsContext& context, const std::string& host,
                                   const WaitLimits& limits);
  [[nodiscard]] Result<short> wait(short events, const WaitLimits& limits) const;
  UniqueFd fd_;
  std::unique_ptr<TlsSession> tls_;
  std::string unread_;  // decrypted
  std::string unsent_;  // what TLS itself has to say, or send_ready() has kept; goes with the next write
};

struct AwaitedWire {
  const Wire& wire;
  bool to_read;
};
// Until one has something to read, or room for what it has kept. False at the deadline. CALL_CANCELLED.
[[nodiscard]] Result<bool> await_wires(std::initializer_list<AwaitedWire> wires, const WaitLimits& limits);

}  // namespace ez::http
