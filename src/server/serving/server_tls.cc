#include "serving/server_tls.h"

#include "base/thread_name.h"
#include "previews/settings.h"
#include "telemetry/log.h"

namespace ez::serving {
namespace {

constexpr std::int64_t kUsualCertificateMs = 30LL * 86'400'000;
constexpr std::int64_t kShortestCertificateMs = 10'000;
constexpr std::int64_t kLongestCertificateMs = 365LL * 86'400'000;
constexpr std::chrono::seconds kCertificateLook{1};

}  // namespace

Result<std::unique_ptr<ServerTls>> ServerTls::start(const config::ServeOptions& options,
                                                    const security::SecurityFile& file,
                                                    const std::string& address) {
  security::Section section = file.section("tls");
  const std::int64_t lifetime_ms = section.duration_ms("certificate_lifetime").value_or(kUsualCertificateMs);
  if (lifetime_ms < kShortestCertificateMs || lifetime_ms > kLongestCertificateMs)
    section.fail("certificate_lifetime", "has to be between 10s and 365d");
  EZ_TRY(section.done());
  if (!options.tls) return std::unique_ptr<ServerTls>();
  std::unique_ptr<ServerTls> tls(new ServerTls);
  EZ_ASSIGN(tls->authority_, security::Authority::open(options.data + "/tls", lifetime_ms, system_clock()));
  tls->context_ = http::TlsContext::for_server(tls->authority_->certificate());
  tls->hosts_ = options.hosts;
  EZ_ASSIGN(const previews::Settings previews, previews::read_settings(file));
  tls->hosts_.insert(tls->hosts_.end(),
                     {"localhost", "127.0.0.1", "::1", address, previews.certified_hosts()});
  tls->certificate_file_ = options.tls_certificate;
  tls->files_ = {http::pem_file(options.tls_certificate), http::pem_file(options.tls_key)};
  EZ_TRY(tls->renew_when_due());
  EZ_TRY(tls->read_when_changed());
  tls->thread_ = std::jthread([self = tls.get()] { self->keep_fresh(); });
  return tls;
}

Status ServerTls::renew_when_due() {
  if (system_clock().now_ms() < renew_at_ms_) return {};
  EZ_ASSIGN(security::CertifiedKey key, authority_->certify_server(hosts_));
  renew_at_ms_ = key.chain.front().renew_at_ms();
  context_->present(std::move(key));
  return {};
}

Status ServerTls::read_when_changed() {
  EZ_ASSIGN(auto key, files_.next());
  if (!key) return {};
  const std::int64_t until_ms = key->chain.front().not_after_ms();
  context_->present_to_others(std::move(*key));
  EZ_LOG(kInfo, "up", "certificate read", {"file", certificate_file_}, {"until", format_time(until_ms)});
  return {};
}

void ServerTls::keep_fresh() {
  name_thread("ez-tls");
  std::string said;
  while (!stop_.wait_for(kCertificateLook)) {
    Status fresh = renew_when_due();
    if (fresh.ok()) fresh = read_when_changed();
    const std::string trouble = fresh.ok() ? "" : fresh.error().to_string();
    if (!fresh.ok() && trouble != said)
      EZ_LOG(kWarning, "up", "the earlier certificate stays in use", {"error", trouble});
    said = trouble;
  }
}

}  // namespace ez::serving
