// The TLS of `ez up`: the built-in authority, the server's certificates, and a thread that keeps them fresh.
#pragma once

#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "base/cancellation.h"
#include "config/options.h"
#include "http/tls_files.h"
#include "security/security_file.h"
#include "security/tls/authority.h"

namespace ez::serving {

class ServerTls {
 public:
  // Null when the options ask for no TLS. `address`: where the server listens. Errors: CERTIFICATE_INVALID,
  // KEY_INVALID, SECURITY_CONFIG_INVALID, INVALID_ARGUMENT, IO_FAILED, DISK_FULL.
  [[nodiscard]] static Result<std::unique_ptr<ServerTls>> start(const config::ServeOptions& options,
                                                                const security::SecurityFile& file,
                                                                const std::string& address);
  ~ServerTls() { stop_.cancel(); }

  [[nodiscard]] const std::shared_ptr<security::Authority>& authority() const { return authority_; }
  [[nodiscard]] std::shared_ptr<const http::TlsContext> context() const { return context_; }

 private:
  ServerTls() = default;
  [[nodiscard]] Status renew_when_due();
  [[nodiscard]] Status read_when_changed();
  void keep_fresh();

  std::shared_ptr<security::Authority> authority_;
  std::shared_ptr<http::TlsContext> context_;
  std::vector<std::string> hosts_;
  std::int64_t renew_at_ms_ = 0;
  std::string certificate_file_;  // the operator's; empty: none
  http::CertificateFiles files_{{}, {}};
  Cancellation stop_;
  std::jthread thread_;
};

}  // namespace ez::serving
