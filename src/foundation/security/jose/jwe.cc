#include "security/jose/jwe.h"

#include <openssl/evp.h>
#include <openssl/rsa.h>

#include "base/base64.h"
#include "base/json.h"
#include "security/crypto/big_endian.h"
#include "security/crypto/openssl.h"
#include "security/crypto/primitives.h"
#include "security/jose/compact.h"

namespace ez::security {
namespace {

// The next three give the empty string when they fail.

std::string rsa_oaep(bool encrypt, const Key& key, const EVP_MD* digest, std::string_view bytes) {
  const openssl::ErrorScope errors;
  const auto context = openssl::own(EVP_PKEY_CTX_new(key.native(), nullptr), EVP_PKEY_CTX_free);
  const auto begin = encrypt ? EVP_PKEY_encrypt_init : EVP_PKEY_decrypt_init;
  const auto run = encrypt ? EVP_PKEY_encrypt : EVP_PKEY_decrypt;
  auto size = static_cast<std::size_t>(EVP_PKEY_get_size(key.native()));
  std::string out(size, '\0');
  const bool done = key.type() == KeyType::kRsa && begin(context.get()) == 1 &&
                    EVP_PKEY_CTX_set_rsa_padding(context.get(), RSA_PKCS1_OAEP_PADDING) > 0 &&
                    EVP_PKEY_CTX_set_rsa_oaep_md(context.get(), digest) > 0 &&
                    EVP_PKEY_CTX_set_rsa_mgf1_md(context.get(), digest) > 0 &&
                    run(context.get(), openssl::output(out), &size, openssl::input(bytes), bytes.size()) == 1;
  out.resize(done ? size : 0);
  return out;
}

// ECDH and the Concat KDF (RFC 7518 section 4.6.2), of which one round gives enough.
std::string agreed_key(const Key& own, const Key& other, const Value& header, std::size_t key_bytes) {
  const openssl::ErrorScope errors;
  const auto context = openssl::own(EVP_PKEY_CTX_new(own.native(), nullptr), EVP_PKEY_CTX_free);
  auto size = static_cast<std::size_t>(EVP_PKEY_get_size(own.native()));
  std::string secret(size, '\0');
  const auto sender = from_base64url(header.string_or("apu", ""));
  const auto receiver = from_base64url(header.string_or("apv", ""));
  if (!sender || !receiver || own.type() != other.type() || EVP_PKEY_derive_init(context.get()) != 1 ||
      EVP_PKEY_derive_set_peer(context.get(), other.native()) != 1 ||
      EVP_PKEY_derive(context.get(), openssl::output(secret), &size) != 1) {
    return "";
  }
  secret.resize(size);
  const auto sized = [](std::string_view bytes) { return to_big_endian(bytes.size(), 4).append(bytes); };
  const std::string purpose = sized(header.string_or("enc", "")) + sized(*sender) + sized(*receiver) +
                              to_big_endian(key_bytes * 8, 4);
  return sha256(to_big_endian(1, 4) + secret + purpose).substr(0, key_bytes);
}

std::string content_key_of(const CompactMessage& message, const Key& own, std::size_t key_bytes) {
  const std::string_view algorithm = message.header.string_or("alg", "");
  if (!own.is_private()) return "";
  if (algorithm != "ECDH-ES")
    return rsa_oaep(false, own, algorithm == "RSA-OAEP" ? EVP_sha1() : EVP_sha256(), message.parts[1]);
  const Value* ephemeral = message.header.find("epk");
  if (ephemeral == nullptr || !message.parts[1].empty()) return "";
  const auto other = parse_jwk(*ephemeral);
  return other.ok() ? agreed_key(own, other->key, message.header, key_bytes) : "";
}

}  // namespace

Result<std::string> encrypt_jwe(std::string_view plaintext, const Jwk& recipient, Value header) {
  const Error unfit(Code::KeyInvalid, "the key is not one for encryption");
  if (recipient.use == "sig") return unfit;
  header.set("enc", "A256GCM");
  if (!recipient.id.empty()) header.set("kid", recipient.id);
  std::string key, wrapped;
  if (recipient.key.type() == KeyType::kRsa) {
    header.set("alg", "RSA-OAEP-256");
    key = random_bytes(kAesKeyBytes);
    wrapped = rsa_oaep(true, recipient.key, EVP_sha256(), key);
    if (wrapped.empty()) return unfit;
  } else {
    const Key ephemeral = Key::generate(recipient.key.type());
    header.set("alg", "ECDH-ES");
    header.set("epk", public_jwk({ephemeral}));
    key = agreed_key(ephemeral, recipient.key, header, kAesKeyBytes);
    if (key.empty()) return unfit;
  }
  const std::string head = to_base64url(to_json(header));
  const std::string nonce = random_bytes(kGcmNonceBytes);
  const std::string sealed = aes_gcm_encrypt(key, nonce, plaintext, head);
  const std::string_view both = sealed;
  return head + "." + to_base64url(wrapped) + "." + to_base64url(nonce) + "." +
         to_base64url(both.substr(0, plaintext.size())) + "." + to_base64url(both.substr(plaintext.size()));
}

Result<Jwe> decrypt_jwe(std::string_view compact, std::span<const Jwk> keys) {
  EZ_ASSIGN(CompactMessage message, split_compact(compact, kJweParts, Code::DecryptionFailed));
  const std::string_view algorithm = message.header.string_or("alg", "");
  const std::string_view cipher = message.header.string_or("enc", "");
  if ((algorithm != "ECDH-ES" && algorithm != "RSA-OAEP-256" && algorithm != "RSA-OAEP") ||
      (cipher != "A256GCM" && cipher != "A128GCM") || message.parts[4].size() != kGcmTagBytes) {
    return Error(Code::DecryptionFailed, "the algorithm of the message is not accepted",
                 "Encrypt with RSA-OAEP-256 or ECDH-ES, and A256GCM.");
  }
  const std::size_t key_bytes = cipher == "A256GCM" ? kAesKeyBytes : kAesKeyBytes / 2;
  const std::string sealed = message.parts[3] + message.parts[4];
  EZ_ASSIGN(const auto candidates, candidate_keys(message.header, keys, "enc"));
  for (const std::size_t i : candidates) {
    // A key that does not unwrap fails at the tag, like everything else (RFC 7516 section 11.5).
    const std::string decoy = random_bytes(key_bytes);
    const std::string key = content_key_of(message, keys[i].key, key_bytes);
    auto plain = aes_gcm_decrypt(key.size() == key_bytes ? key : decoy, message.parts[2], sealed,
                                 compact.substr(0, compact.find('.')));
    if (plain.ok()) return Jwe{std::move(message.header), std::move(*plain)};
  }
  return Error(Code::DecryptionFailed, "the message was encrypted for another key, or has been changed");
}

}  // namespace ez::security
