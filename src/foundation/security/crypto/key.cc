#include "security/crypto/key.h"

#include <openssl/ec.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/rsa.h>

#include <optional>

#include "security/crypto/openssl.h"
#include "security/crypto/private_file.h"

namespace ez::security {
namespace {

constexpr int kLeastRsaBits = 2048;
constexpr int kMostRsaBits = 8192;
constexpr std::size_t kNewRsaBits = 3072;

struct SignatureScheme {
  KeyType key;
  const char* digest;
  bool pss = false;
  int number_bytes = 0;  // of r and of s; 0: not ECDSA
};
// In the order of SignatureAlgorithm.
constexpr SignatureScheme kSignatureSchemes[] = {
    {KeyType::kEd25519, nullptr},
    {KeyType::kP256, "SHA256", false, 32},
    {KeyType::kP384, "SHA384", false, 48},
    {KeyType::kP521, "SHA512", false, 66},
    {KeyType::kRsa, "SHA256", true},
    {KeyType::kRsa, "SHA384", true},
    {KeyType::kRsa, "SHA512", true},
    {KeyType::kRsa, "SHA256"},
    {KeyType::kRsa, "SHA384"},
    {KeyType::kRsa, "SHA512"},
};

const SignatureScheme& scheme_of(SignatureAlgorithm algorithm) {
  return kSignatureSchemes[static_cast<std::size_t>(algorithm)];
}

std::optional<KeyType> key_type_of(const EVP_PKEY* key) {
  if (EVP_PKEY_is_a(key, "ED25519") == 1) return KeyType::kEd25519;
  if (EVP_PKEY_is_a(key, "X25519") == 1) return KeyType::kX25519;
  const int bits = EVP_PKEY_get_bits(key);
  if (EVP_PKEY_is_a(key, "RSA") == 1 && bits >= kLeastRsaBits && bits <= kMostRsaBits) return KeyType::kRsa;
  char name[64] = {};
  if (EVP_PKEY_get_group_name(key, name, sizeof name, nullptr) != 1) return std::nullopt;
  const std::string_view curve(name);
  if (curve == SN_X9_62_prime256v1) return KeyType::kP256;
  if (curve == SN_secp384r1) return KeyType::kP384;
  if (curve == SN_secp521r1) return KeyType::kP521;
  return std::nullopt;
}

EVP_PKEY* generate_native(KeyType type) {
  switch (type) {
    case KeyType::kEd25519:
      return EVP_PKEY_Q_keygen(nullptr, nullptr, "ED25519");
    case KeyType::kX25519:
      return EVP_PKEY_Q_keygen(nullptr, nullptr, "X25519");
    case KeyType::kP256:
      return EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256");
    case KeyType::kP384:
      return EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-384");
    case KeyType::kP521:
      return EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-521");
    case KeyType::kRsa:
      break;
  }
  return EVP_PKEY_Q_keygen(nullptr, nullptr, "RSA", kNewRsaBits);
}

bool begin_signature(decltype(&EVP_DigestSignInit_ex) begin, EVP_MD_CTX* context, EVP_PKEY* key,
                     const SignatureScheme& scheme) {
  EVP_PKEY_CTX* settings = nullptr;
  if (begin(context, &settings, scheme.digest, nullptr, nullptr, key, nullptr) != 1) return false;
  return !scheme.pss || (EVP_PKEY_CTX_set_rsa_padding(settings, RSA_PKCS1_PSS_PADDING) > 0 &&
                         EVP_PKEY_CTX_set_rsa_pss_saltlen(settings, RSA_PSS_SALTLEN_DIGEST) > 0);
}

std::string ecdsa_from_der(std::string_view der, int number_bytes) {
  const unsigned char* from = openssl::input(der);
  const auto pair = openssl::own(d2i_ECDSA_SIG(nullptr, &from, openssl::length(der)), ECDSA_SIG_free);
  std::string raw(2 * static_cast<std::size_t>(number_bytes), '\0');
  openssl::must(BN_bn2binpad(ECDSA_SIG_get0_r(pair.get()), openssl::output(raw), number_bytes));
  openssl::must(
      BN_bn2binpad(ECDSA_SIG_get0_s(pair.get()), openssl::output(raw) + number_bytes, number_bytes));
  return raw;
}

std::string ecdsa_to_der(std::string_view raw, int number_bytes) {
  const auto pair = openssl::own(ECDSA_SIG_new(), ECDSA_SIG_free);
  openssl::must(ECDSA_SIG_set0(pair.get(), BN_bin2bn(openssl::input(raw), number_bytes, nullptr),
                               BN_bin2bn(openssl::input(raw) + number_bytes, number_bytes, nullptr)));
  std::string der(static_cast<std::size_t>(i2d_ECDSA_SIG(pair.get(), nullptr)), '\0');
  unsigned char* to = openssl::output(der);
  openssl::must(i2d_ECDSA_SIG(pair.get(), &to));
  return der;
}

}  // namespace

Key Key::generate(KeyType type) { return adopt(generate_native(type), true).value(); }

Result<Key> Key::adopt(evp_pkey_st* key, bool is_private) {
  const openssl::ErrorScope errors;
  if (key == nullptr) return Error(Code::KeyInvalid, "it holds no key, or one with a passphrase");
  std::shared_ptr<EVP_PKEY> owned(key, EVP_PKEY_free);
  const auto type = key_type_of(key);
  if (!type) {
    return Error(Code::KeyInvalid,
                 "the key is none of Ed25519, X25519, P-256, P-384, P-521, RSA with 2048 to 8192 bits");
  }
  return Key(std::move(owned), *type, is_private);
}

Result<Key> Key::from_pem(std::string_view pem) {
  const bool is_private = pem.find("PRIVATE KEY") != std::string_view::npos;
  const auto read = is_private ? PEM_read_bio_PrivateKey : PEM_read_bio_PUBKEY;
  return adopt(read(openssl::reader(pem).get(), nullptr, openssl::no_passphrase, nullptr), is_private);
}

Result<Key> Key::load_or_create(const std::string& path, KeyType type) {
  if (is_absent(path)) EZ_TRY(replace_private_file(path, generate(type).private_pem()));
  EZ_ASSIGN(const std::string pem, read_private_file(path));
  Result<Key> key = from_pem(pem);
  if (!key.ok()) return key.error().in(path);
  if (!key->is_private()) return Error(Code::KeyInvalid, path + " holds a public key, not a private one");
  return key;
}

std::string Key::public_pem() const {
  return openssl::written([this](BIO* to) { return PEM_write_bio_PUBKEY(to, native()); });
}

std::string Key::private_pem() const {
  EZ_CHECK(private_, "the private part of a public key");
  return openssl::written([this](BIO* to) {
    return PEM_write_bio_PrivateKey(to, native(), nullptr, nullptr, 0, nullptr, nullptr);
  });
}

bool Key::fits(SignatureAlgorithm algorithm) const { return scheme_of(algorithm).key == type_; }

Result<std::string> Key::sign(SignatureAlgorithm algorithm, std::string_view message) const {
  const openssl::ErrorScope errors;
  if (!private_) return Error(Code::KeyInvalid, "a public key cannot sign");
  const SignatureScheme& scheme = scheme_of(algorithm);
  const auto context = openssl::own(EVP_MD_CTX_new(), EVP_MD_CTX_free);
  auto size = static_cast<std::size_t>(EVP_PKEY_get_size(native()));
  std::string signature(size, '\0');
  if (!fits(algorithm) || !begin_signature(EVP_DigestSignInit_ex, context.get(), native(), scheme) ||
      EVP_DigestSign(context.get(), openssl::output(signature), &size, openssl::input(message),
                     message.size()) != 1) {
    return Error(Code::KeyInvalid, "the key does not fit the algorithm of the signature");
  }
  signature.resize(size);
  return scheme.number_bytes == 0 ? signature : ecdsa_from_der(signature, scheme.number_bytes);
}

bool Key::verify(SignatureAlgorithm algorithm, std::string_view message, std::string_view signature) const {
  const int number_bytes = scheme_of(algorithm).number_bytes;
  if (number_bytes == 0) return verify_der(algorithm, message, signature);
  return openssl::length(signature) == 2 * number_bytes &&
         verify_der(algorithm, message, ecdsa_to_der(signature, number_bytes));
}

bool Key::verify_der(SignatureAlgorithm algorithm, std::string_view message,
                     std::string_view signature) const {
  const openssl::ErrorScope errors;
  const auto context = openssl::own(EVP_MD_CTX_new(), EVP_MD_CTX_free);
  return fits(algorithm) &&
         begin_signature(EVP_DigestVerifyInit_ex, context.get(), native(), scheme_of(algorithm)) &&
         EVP_DigestVerify(context.get(), openssl::input(signature), signature.size(), openssl::input(message),
                          message.size()) == 1;
}

}  // namespace ez::security
