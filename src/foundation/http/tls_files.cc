#include "http/tls_files.h"

#include <mutex>

#include "base/clock.h"

namespace ez::http {
namespace {

Error in_file_of(const Credential& pem, const Error& error) {
  return pem.path().empty() ? error : error.in(pem.path());
}

class ClientTlsFiles {
 public:
  ClientTlsFiles(Credential authorities, CertificateFiles own)
      : authorities_(std::move(authorities)), own_(std::move(own)) {}

  Status update(TlsContext& context) {
    const std::lock_guard lock(mutex_);
    Status trusted = update_trust(context);
    EZ_ASSIGN(auto key, own_.next());
    if (key) context.present(std::move(*key));
    return trusted;
  }

 private:
  Status update_trust(TlsContext& context) {
    EZ_ASSIGN(std::string pem, authorities_.read());
    if (pem == seen_) return {};
    seen_ = std::move(pem);
    auto authorities = security::Certificate::from_pem(seen_);
    if (!authorities.ok()) return in_file_of(authorities_, authorities.error());
    context.trust({false, std::move(*authorities)});
    return {};
  }

  std::mutex mutex_;
  Credential authorities_;
  std::string seen_;
  CertificateFiles own_;
};

}  // namespace

Result<std::optional<security::CertifiedKey>> CertificateFiles::next() {
  const std::int64_t now_ms = system_clock().now_ms();
  EZ_ASSIGN(std::string chain, chain_.read());
  if (chain_.empty() || (chain == given_ && now_ms < given_until_ms_))
    return std::optional<security::CertifiedKey>();
  EZ_ASSIGN(const std::string pem, key_.read());
  auto key = security::CertifiedKey::from_pem(chain, pem, now_ms);
  if (!key.ok()) return in_file_of(key.error().code() == Code::KeyInvalid ? key_ : chain_, key.error());
  given_ = std::move(chain);
  given_until_ms_ = key->chain.front().not_after_ms();
  return std::optional(std::move(*key));
}

Credential pem_file(const std::string& path) { return Credential::in_file(path, read_credential_text); }

Result<std::shared_ptr<const TlsContext>> client_tls(const Credential& authorities, const Credential& chain,
                                                     const Credential& key) {
  const auto context = TlsContext::for_client({.system = authorities.empty()});
  const auto files =
      std::make_shared<ClientTlsFiles>(authorities, CertificateFiles(chain, key.empty() ? chain : key));
  EZ_TRY(files->update(*context));
  context->on_refresh([files, own = context.get()] { (void)files->update(*own); });
  return std::shared_ptr<const TlsContext>(context);
}

Result<std::shared_ptr<const TlsContext>> client_tls(const TlsFiles& files) {
  return client_tls(pem_file(files.ca_file), pem_file(files.cert_file), pem_file(files.key_file));
}

}  // namespace ez::http
