// How a worker reaches its server: with a token, or with a certificate that it got by joining and that a
// thread renews (<data>/tls/workers/<name>.pem). Its tasks reach the model gateway by a relay where they
// must.
#pragma once

#include <memory>
#include <string>
#include <thread>

#include "base/cancellation.h"
#include "config/options.h"
#include "http/loopback_relay.h"

namespace ez::agents {

class ServerLink {
 public:
  // Joins first when there is a token that it has not used. Errors: those of the server and the way there,
  // CERTIFICATE_INVALID, INVALID_ARGUMENT, IO_FAILED.
  [[nodiscard]] static Result<std::unique_ptr<ServerLink>> open(const config::AgentOptions& options);
  ~ServerLink() { stop_.cancel(); }

  [[nodiscard]] const http::ClientOptions& client() const { return client_; }
  // The worker's: that of its certificate, when it has one.
  [[nodiscard]] const std::string& name() const { return name_; }
  // What a task calls in place of the gateway that the server names. Any thread.
  [[nodiscard]] std::string gateway_url(const std::string& named) const;

 private:
  ServerLink() = default;
  [[nodiscard]] Status join(const std::string& token);
  // Gives a context that trusts the server and shows nothing.
  [[nodiscard]] Result<std::shared_ptr<const http::TlsContext>> use_certificate();
  [[nodiscard]] Status take_certified_name();
  // Has a new key certified, and stores both.
  [[nodiscard]] Result<security::CertifiedKey> obtain(const std::string& target, Value body);
  void keep_fresh(security::Certificate current, http::TlsContext& context);

  std::string name_;
  std::string file_;
  std::string heading_;  // the first line of the file: tells the token that was used
  http::ClientOptions client_;
  std::vector<std::string> origins_;  // the base URLs of the servers
  std::unique_ptr<http::LoopbackRelay> tunnel_;
  Cancellation stop_;
  std::jthread thread_;
};

}  // namespace ez::agents
