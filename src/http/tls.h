// TLS 1.3 for the server and its clients, over OpenSSL. It touches no socket: bytes go in and bytes come out.
#pragma once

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

 private:
  friend class TlsSession;
  using Presented = std::shared_ptr<const security::CertifiedKey>;

  TlsContext();
  [[nodiscard]] Presented presented(bool to_others) const;

  std::unique_ptr<ssl_ctx_st, void (*)(ssl_ctx_st*)> native_;
  std::string thumbprint_;
  mutable std::mutex mutex_;
  Presented own_, for_others_;  // guarded by mutex_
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
