#include "security/tls/certificate.h"

#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <ctime>

#include "base/clock.h"
#include "base/random.h"
#include "security/crypto/openssl.h"
#include "security/jose/jwk.h"

namespace ez::security {
namespace {

constexpr std::int64_t kBackdatedMs = 3'600'000;  // for clients whose clock is behind

std::int64_t certificate_time_ms(const ASN1_TIME* time) {
  std::tm parts{};
  return ASN1_TIME_to_tm(time, &parts) == 1 ? std::int64_t{::timegm(&parts)} * 1000 : 0;
}

// As OpenSSL's configuration writes them.
Result<std::string> alternative_names(const std::vector<std::string>& hosts) {
  constexpr std::string_view kOfNames = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_";
  std::string names;
  for (const std::string& host : hosts) {
    const auto address = openssl::own(a2i_IPADDRESS(host.c_str()), ASN1_OCTET_STRING_free);
    if (!address && (host.empty() ||
                     host.find_first_not_of(kOfNames, host.starts_with("*.") ? 1 : 0) != std::string::npos))
      return Error(Code::InvalidArgument, "'" + host + "' is neither the name nor the address of a host",
                   "Give --host without scheme and port.");
    names.append(names.empty() ? "" : ",").append(address ? "IP:" : "DNS:").append(host);
  }
  return names;
}

Status add_extensions(X509* made, X509* issuer, const CertificateOrder& order) {
  X509V3_CTX context{};
  X509V3_set_ctx(&context, issuer, made, nullptr, nullptr, 0);
  const auto add = [&](int kind, const char* value) {
    const auto extension =
        openssl::own(X509V3_EXT_conf_nid(nullptr, &context, kind, value), X509_EXTENSION_free);
    openssl::must(extension && X509_add_ext(made, extension.get(), -1) == 1);
  };
  add(NID_subject_key_identifier, "hash");
  if (order.use == CertificateOrder::Use::kAuthority) {
    add(NID_basic_constraints, "critical,CA:TRUE,pathlen:0");
    add(NID_key_usage, "critical,keyCertSign");
    return {};
  }
  add(NID_authority_key_identifier, "keyid,issuer");
  add(NID_basic_constraints, "critical,CA:FALSE");
  add(NID_key_usage, "critical,digitalSignature");
  add(NID_ext_key_usage, order.use == CertificateOrder::Use::kServer ? "serverAuth" : "clientAuth");
  EZ_ASSIGN(const std::string names, alternative_names(order.hosts));
  if (!names.empty()) add(NID_subject_alt_name, names.c_str());
  return {};
}

}  // namespace

Certificate::Certificate(x509_st* certificate) : certificate_(certificate, X509_free) {}

Result<std::vector<Certificate>> Certificate::from_pem(std::string_view pem) {
  const openssl::ErrorScope errors;
  const auto text = openssl::reader(pem);
  std::vector<Certificate> all;
  while (X509* next = PEM_read_bio_X509(text.get(), nullptr, openssl::no_passphrase, nullptr))
    all.emplace_back(next);
  if (all.empty()) return Error(Code::CertificateInvalid, "it holds no certificate in PEM");
  return all;
}

std::string Certificate::pem() const {
  return openssl::written([this](BIO* to) { return PEM_write_bio_X509(to, native()); });
}

std::string Certificate::common_name() const {
  char name[256] = {};
  X509_NAME_get_text_by_NID(X509_get_subject_name(native()), NID_commonName, name, sizeof name);
  return name;
}

std::string Certificate::key_thumbprint() const {
  const auto key = Key::adopt(X509_get_pubkey(native()), false);
  return key.ok() ? jwk_thumbprint(*key) : "";
}

std::int64_t Certificate::not_before_ms() const { return certificate_time_ms(X509_get0_notBefore(native())); }
std::int64_t Certificate::not_after_ms() const { return certificate_time_ms(X509_get0_notAfter(native())); }

std::int64_t Certificate::renew_at_ms() const {
  const std::int64_t issued_ms = not_before_ms() + kBackdatedMs;
  return issued_ms + (not_after_ms() - issued_ms) / 3;
}

Result<CertifiedKey> CertifiedKey::from_pem(std::string_view chain, std::string_view key,
                                            std::int64_t now_ms) {
  const openssl::ErrorScope errors;
  EZ_ASSIGN(auto certificates, Certificate::from_pem(chain));
  EZ_ASSIGN(Key own, Key::from_pem(key));
  const Certificate& first = certificates.front();
  if (!own.is_private() || X509_check_private_key(first.native(), own.native()) != 1)
    return Error(Code::CertificateInvalid, "the key is not the private key of the first certificate");
  if (now_ms >= first.not_after_ms())
    return Error(Code::CertificateInvalid, "the certificate expired at " + format_time(first.not_after_ms()));
  if (now_ms < first.not_before_ms())
    return Error(Code::CertificateInvalid,
                 "the certificate is not valid before " + format_time(first.not_before_ms()));
  return CertifiedKey{std::move(own), std::move(certificates)};
}

std::string CertifiedKey::pem() const {
  std::string text = key.private_pem();
  for (const Certificate& certificate : chain) text += certificate.pem();
  return text;
}

std::string authority_name(std::string_view key_thumbprint) {
  return "Ez Aigent authority " + std::string(key_thumbprint.substr(0, 16));
}

Result<Certificate> issue_certificate(const CertificateOrder& order, const Key& subject,
                                      const CertifiedKey& issuer) {
  const openssl::ErrorScope errors;
  const Certificate draft(X509_new());
  X509* made = draft.native();
  X509* signer = issuer.chain.empty() ? made : issuer.chain.front().native();
  openssl::must(X509_set_version(made, X509_VERSION_3));
  openssl::must(ASN1_INTEGER_set_uint64(X509_get_serialNumber(made), system_random().next() | 1));
  openssl::must(ASN1_TIME_set(X509_getm_notBefore(made), (order.now_ms - kBackdatedMs) / 1000) != nullptr);
  openssl::must(ASN1_TIME_set(X509_getm_notAfter(made), (order.now_ms + order.lifetime_ms) / 1000) !=
                nullptr);
  openssl::must(X509_NAME_add_entry_by_NID(X509_get_subject_name(made), NID_commonName, MBSTRING_UTF8,
                                           openssl::input(order.common_name),
                                           openssl::length(order.common_name), -1, 0));
  openssl::must(X509_set_issuer_name(made, X509_get_subject_name(signer)));
  openssl::must(X509_set_pubkey(made, subject.native()));
  EZ_TRY(add_extensions(made, signer, order));
  if (X509_sign(made, issuer.key.native(), EVP_sha256()) <= 0)
    return Error(Code::KeyInvalid, "the key of the authority cannot sign certificates");
  return draft;
}

}  // namespace ez::security
