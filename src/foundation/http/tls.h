// TLS over OpenSSL: 1.3 for the server, 1.2 or 1.3 for clients. It touches no socket: bytes go in and bytes
// come out.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "security/tls/certificate.h"

struct ssl_ctx_st;
struct ssl_st;

namespace ez::http {

// Whom a client takes for its server.
struct TlsTrust {
  bool system = true;  // the authorities of this machine, or of $SSL_CERT_FILE
  std::vector<security::Certificate> authorities{};
  std::string thumbprint{};  // instead of both: the key of an authority whose certificate the server sends
};

// What the connections of one side share. Thread-safe.
class TlsContext {
 public:
  // Clients may show a certificate of that authority.
  [[nodiscard]] static std::shared_ptr<TlsContext> for_server(const security::Certificate& authority);
  [[nodiscard]] static std::shared_ptr<TlsContext> for_client(const TlsTrust& trust);

  // What new connections show: a key that the built-in authority has certified.
  void present(security::CertifiedKey key);
  // What a server shows instead to clients that do not ask for its authority by name.
  void present_to_others(security::CertifiedKey key);

  // The rest is for clients. Whom new connections trust, from now on; no thumbprint.
  void trust(const TlsTrust& trust);
  // `look` calls present() or trust() when files have changed. Set before the first connection.
  void on_refresh(std::function<void()> look) { look_ = std::move(look); }
  // Before a call. Returns a number that grows with every change.
  [[nodiscard]] std::uint64_t refresh() const;
  // Makes a context of libcurl trust and show the same. False: OpenSSL refuses the certificate.
  [[nodiscard]] bool apply_to(ssl_ctx_st* other) const;

 private:
  friend class TlsSession;
  using Presented = std::shared_ptr<const security::CertifiedKey>;

  TlsContext();
  [[nodiscard]] Presented presented(bool to_others) const;
  [[nodiscard]] std::shared_ptr<ssl_ctx_st> native() const;

  std::function<void()> look_;
  std::string thumbprint_;
  mutable std::mutex mutex_;
  std::shared_ptr<ssl_ctx_st> native_;  // guarded by mutex_, like the rest
  Presented own_, for_others_;
  std::uint64_t changes_ = 0;
};

// One connection. One thread at a time. Every method appends to `wire` what has to go to the peer.
class TlsSession {
 public:
  // `host`: whom a client expects; empty for a server. The context outlives the session.
  TlsSession(const TlsContext& context, const std::string& host);
  TlsSession(const TlsSession&) = delete;
  TlsSession& operator=(const TlsSession&) = delete;

  // Takes all that came and appends what it says to `plain`. A client begins with nothing. TLS_FAILED.
  [[nodiscard]] Status receive(std::string_view came, std::string& plain, std::string& wire);
  // Once it is established. False: the session has failed.
  [[nodiscard]] bool send(std::string_view plain, std::string& wire);
  void close(std::string& wire);

  [[nodiscard]] bool established() const { return established_; }
  [[nodiscard]] bool closed_by_peer() const { return closed_by_peer_; }
  [[nodiscard]] const std::optional<security::Certificate>& peer() const { return peer_; }  // verified
  // A client has a newer certificate than the one that it showed here.
  [[nodiscard]] bool outdated() const { return shown_ && shown_ != context_.presented(false); }

 private:
  struct Callbacks;
  [[nodiscard]] Error failure() const;

  const TlsContext& context_;
  std::unique_ptr<ssl_st, void (*)(ssl_st*)> native_;
  TlsContext::Presented shown_;
  std::optional<security::Certificate> peer_;
  std::string_view came_;  // during a call, like the next
  std::string* wire_ = nullptr;
  bool established_ = false, closed_by_peer_ = false;
};

}  // namespace ez::http
