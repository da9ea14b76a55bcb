// TLS from PEM files that are read again when they change. What is unusable leaves the earlier in use.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "base/credential.h"
#include "http/tls.h"

namespace ez::http {

// A certificate chain and its key, whose files are replaced one after the other. One thread at a time.
class CertificateFiles {
 public:
  CertificateFiles(Credential chain, Credential key) : chain_(std::move(chain)), key_(std::move(key)) {}
  // Nothing when the last pair that it gave still holds. IO_FAILED, CERTIFICATE_INVALID, KEY_INVALID.
  [[nodiscard]] Result<std::optional<security::CertifiedKey>> next();

 private:
  Credential chain_, key_;
  std::string given_;
  std::int64_t given_until_ms_ = 0;
};

// An empty path gives an empty credential.
[[nodiscard]] Credential pem_file(const std::string& path);

// Each may be empty. The authorities replace the system's; without a key, the chain holds it. Errors: as
// next().
[[nodiscard]] Result<std::shared_ptr<const TlsContext>> client_tls(const Credential& authorities,
                                                                   const Credential& chain,
                                                                   const Credential& key);

struct TlsFiles {
  std::string ca_file{}, cert_file{}, key_file{};
};
[[nodiscard]] Result<std::shared_ptr<const TlsContext>> client_tls(const TlsFiles& files);

}  // namespace ez::http
