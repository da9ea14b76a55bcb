// Keyring: numbered AES-256-GCM keys in one file, which a master key protects. The newest seals, all open.
//
// Nonces. Nothing is encrypted with a key of the file itself. Each opening of the ring derives a key of its
// own from 128 random bits, and counts its nonces from zero: a crash or a restored backup repeats no pair of
// key and nonce. docs/formats/encryption.md has the bytes.
//
// Thread-safe. One process at a time changes a file. A change is durable before it is used, and whole or not
// at all.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace ez::security {

// What protects a keyring: a key in a file, a passphrase, a key in Vault. Asked only when a ring is opened or
// changed; may block.
class MasterKey {
 public:
  virtual ~MasterKey() = default;
  [[nodiscard]] virtual Result<std::string> wrap(std::string_view plain) const = 0;
  [[nodiscard]] virtual Result<std::string> unwrap(std::string_view wrapped) const = 0;
};

// From a secret that cannot be guessed (not a passphrase), of any length. Its unwrap(): DECRYPTION_FAILED.
[[nodiscard]] std::shared_ptr<const MasterKey> master_key_of(std::string secret);

class Keyring {
 public:
  static constexpr std::size_t kOverheadBytes = 48;  // what seal() adds
  static constexpr std::size_t kMaxKeys = 10'000;

  // Makes the file, with key 1, when it is absent. KEY_INVALID, IO_FAILED, DISK_FULL, those of the master.
  [[nodiscard]] static Result<std::unique_ptr<Keyring>> open(const std::string& path,
                                                             std::shared_ptr<const MasterKey> master);
  ~Keyring();

  // `context` says what the bytes are ("secret/default/npm-token"); they open under the same one only.
  [[nodiscard]] std::string seal(std::string_view plain, std::string_view context) const;
  // DECRYPTION_FAILED: changed, of another context or ring, or its key was retired.
  [[nodiscard]] Result<std::string> unseal(std::string_view sealed, std::string_view context) const;
  // The number of the key; empty when the bytes do not begin as sealed ones do.
  [[nodiscard]] static std::optional<std::uint32_t> version_of(std::string_view sealed);

  struct Version {
    std::uint32_t number = 0;
    std::int64_t created_ms = 0;
  };
  [[nodiscard]] std::vector<Version> versions() const;  // oldest first; the last one seals

  // Errors of the next three as of open(); then the ring goes on as it was.
  // Adds a key, which seals from now on, and gives its number.
  [[nodiscard]] Result<std::uint32_t> rotate();
  // Forgets the keys below that number, never the newest. What they sealed is lost.
  [[nodiscard]] Status retire_before(std::uint32_t number);
  // Puts the file under another master key.
  [[nodiscard]] Status rewrap(std::shared_ptr<const MasterKey> master);

 private:
  struct State;
  explicit Keyring(std::unique_ptr<State> state);
  std::unique_ptr<State> state_;
};

}  // namespace ez::security
