// Key: a public key, or a pair. Immutable, cheap to copy, thread-safe. jose/jwk.h makes one from its numbers.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "base/result.h"

struct evp_pkey_st;

namespace ez::security {

enum class KeyType : std::uint8_t { kEd25519, kX25519, kP256, kP384, kP521, kRsa };

// By their names in JOSE. There is no symmetric one, and no "none".
enum class SignatureAlgorithm : std::uint8_t {
  kEdDsa,
  kEs256,
  kEs384,
  kEs512,
  kPs256,
  kPs384,
  kPs512,
  kRs256,
  kRs384,
  kRs512,
};

class Key {
 public:
  // RSA: 3072 bits, which takes up to seconds.
  [[nodiscard]] static Key generate(KeyType type);
  // Errors of the next two: KEY_INVALID, also for another type and for RSA outside 2048 to 8192 bits.
  // A private key without a passphrase, or a public one.
  [[nodiscard]] static Result<Key> from_pem(std::string_view pem);
  // Takes over the reference; null is an error.
  [[nodiscard]] static Result<Key> adopt(evp_pkey_st* key, bool is_private);
  // The private key of that PEM file, which is made first when it is absent. Also IO_FAILED, DISK_FULL.
  [[nodiscard]] static Result<Key> load_or_create(const std::string& path, KeyType type);

  [[nodiscard]] KeyType type() const { return type_; }
  [[nodiscard]] bool is_private() const { return private_; }
  [[nodiscard]] std::string public_pem() const;
  [[nodiscard]] std::string private_pem() const;  // aborts on a public key
  [[nodiscard]] evp_pkey_st* native() const { return key_.get(); }

  [[nodiscard]] bool fits(SignatureAlgorithm algorithm) const;
  // ECDSA signatures are r and s side by side, as in JOSE. KEY_INVALID: public, or it does not fit.
  [[nodiscard]] Result<std::string> sign(SignatureAlgorithm algorithm, std::string_view message) const;
  [[nodiscard]] bool verify(SignatureAlgorithm algorithm, std::string_view message,
                            std::string_view signature) const;
  // The same with ECDSA signatures in DER, as in WebAuthn and X.509.
  [[nodiscard]] bool verify_der(SignatureAlgorithm algorithm, std::string_view message,
                                std::string_view signature) const;

 private:
  Key(std::shared_ptr<evp_pkey_st> key, KeyType type, bool is_private)
      : key_(std::move(key)), type_(type), private_(is_private) {}

  std::shared_ptr<evp_pkey_st> key_;
  KeyType type_;
  bool private_;
};

}  // namespace ez::security
