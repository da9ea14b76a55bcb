#include "security/crypto/primitives.h"

#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/rand.h>

#include <algorithm>

#include "security/crypto/openssl.h"

namespace ez::security {
namespace {

constexpr std::size_t kSha256Bytes = 32;

// Fetched once: looking a cipher up costs more than encrypting a record.
const EVP_CIPHER* gcm_cipher(std::size_t key_bytes) {
  static const EVP_CIPHER* const kLong = EVP_CIPHER_fetch(nullptr, "AES-256-GCM", nullptr);
  if (key_bytes == kAesKeyBytes) return kLong;
  return key_bytes == kAesKeyBytes / 2 ? EVP_aes_128_gcm() : nullptr;
}

// Everything but the tag; `out` has room for `in`.
auto run_gcm(bool encrypt, std::string_view key, std::string_view nonce, std::string_view associated,
             std::string_view in, std::string& out) {
  auto context = openssl::own(EVP_CIPHER_CTX_new(), EVP_CIPHER_CTX_free);
  int size = 0;
  openssl::must(EVP_CipherInit_ex2(context.get(), gcm_cipher(key.size()), openssl::input(key),
                                   openssl::input(nonce), encrypt ? 1 : 0, nullptr));
  openssl::must(EVP_CipherUpdate(context.get(), nullptr, &size, openssl::input(associated),
                                 openssl::length(associated)));
  openssl::must(
      EVP_CipherUpdate(context.get(), openssl::output(out), &size, openssl::input(in), openssl::length(in)));
  return context;
}

}  // namespace

std::string random_bytes(std::size_t count) {
  std::string bytes(count, '\0');
  openssl::must(RAND_bytes(openssl::output(bytes), openssl::length(bytes)));
  return bytes;
}

std::string sha256(std::string_view bytes) {
  static const EVP_MD* const kDigest = EVP_MD_fetch(nullptr, "SHA256", nullptr);
  std::string digest(kSha256Bytes, '\0');
  openssl::must(EVP_Digest(bytes.data(), bytes.size(), openssl::output(digest), nullptr, kDigest, nullptr));
  return digest;
}

std::string hmac_sha256(std::string_view key, std::string_view bytes) {
  std::string mac(kSha256Bytes, '\0');
  openssl::must(HMAC(EVP_sha256(), openssl::input(key), openssl::length(key), openssl::input(bytes),
                     bytes.size(), openssl::output(mac), nullptr) != nullptr);
  return mac;
}

std::string aes_gcm_encrypt(std::string_view key, std::string_view nonce, std::string_view plain,
                            std::string_view associated) {
  EZ_CHECK(key.size() == kAesKeyBytes && nonce.size() == kGcmNonceBytes, "a key or nonce of a wrong size");
  std::string sealed(plain.size() + kGcmTagBytes, '\0');
  const auto context = run_gcm(true, key, nonce, associated, plain, sealed);
  unsigned char* tag = openssl::output(sealed) + plain.size();
  int size = 0;
  openssl::must(EVP_CipherFinal_ex(context.get(), tag, &size));
  openssl::must(EVP_CIPHER_CTX_ctrl(context.get(), EVP_CTRL_AEAD_GET_TAG, kGcmTagBytes, tag));
  return sealed;
}

Result<std::string> aes_gcm_decrypt(std::string_view key, std::string_view nonce, std::string_view sealed,
                                    std::string_view associated) {
  if (gcm_cipher(key.size()) != nullptr && nonce.size() == kGcmNonceBytes && sealed.size() >= kGcmTagBytes) {
    std::string plain(sealed.size() - kGcmTagBytes, '\0');
    std::string tag(sealed.substr(plain.size()));
    const auto context = run_gcm(false, key, nonce, associated, sealed.substr(0, plain.size()), plain);
    openssl::must(EVP_CIPHER_CTX_ctrl(context.get(), EVP_CTRL_AEAD_SET_TAG, kGcmTagBytes, tag.data()));
    int size = 0;
    if (EVP_CipherFinal_ex(context.get(), openssl::output(tag), &size) == 1) return plain;
    ERR_clear_error();
  }
  return Error(Code::DecryptionFailed, "it was encrypted with another key, or has been changed");
}

}  // namespace ez::security
