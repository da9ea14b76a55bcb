// X.509 certificates: read, written and issued. Immutable, cheap to copy, thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "security/crypto/key.h"

struct x509_st;

namespace ez::security {

class Certificate {
 public:
  explicit Certificate(x509_st* certificate);  // takes over the reference
  // All of a PEM text, in its order. CERTIFICATE_INVALID when there is none.
  [[nodiscard]] static Result<std::vector<Certificate>> from_pem(std::string_view pem);

  [[nodiscard]] std::string pem() const;
  [[nodiscard]] std::string common_name() const;
  [[nodiscard]] std::string key_thumbprint() const;  // jose/jwk.h; empty for a key of an unknown type
  [[nodiscard]] std::int64_t not_before_ms() const;
  [[nodiscard]] std::int64_t not_after_ms() const;
  // Of one that ez issued: after a third of its life, which leaves two for a server that cannot be reached.
  [[nodiscard]] std::int64_t renew_at_ms() const;
  [[nodiscard]] x509_st* native() const { return certificate_.get(); }

 private:
  std::shared_ptr<x509_st> certificate_;
};

// A private key, its certificate, and those of its issuers.
struct CertifiedKey {
  Key key;
  std::vector<Certificate> chain;

  // Both texts may be the same. KEY_INVALID; CERTIFICATE_INVALID: not of that key, or not valid now.
  [[nodiscard]] static Result<CertifiedKey> from_pem(std::string_view chain, std::string_view key,
                                                     std::int64_t now_ms);
  [[nodiscard]] std::string pem() const;
};

// Follows from its key, so that a client that knows only the thumbprint can ask for that authority.
[[nodiscard]] std::string authority_name(std::string_view key_thumbprint);

struct CertificateOrder {
  enum class Use : std::uint8_t { kAuthority, kServer, kClient };
  Use use = Use::kClient;
  std::string common_name{};  // at most 64 characters
  std::int64_t now_ms = 0;
  std::int64_t lifetime_ms = 0;
  std::vector<std::string> hosts{};  // of a server: names and addresses
};
// An issuer without a chain signs for itself. INVALID_ARGUMENT: a host that is none.
[[nodiscard]] Result<Certificate> issue_certificate(const CertificateOrder& order, const Key& subject,
                                                    const CertifiedKey& issuer);

}  // namespace ez::security
