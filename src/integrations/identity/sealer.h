// Sealer: encrypts the secrets that the server has to read again (seeds of one-time codes, refresh tokens of
// providers) under the master key. The keyring is opened when it is first needed, and again after a failure.
// Thread-safe; may block.
#pragma once

#include <memory>
#include <mutex>
#include <string>

#include "security/crypto/keyring.h"

namespace ez::identity {

class Sealer {
 public:
  Sealer(std::string path, std::shared_ptr<const security::MasterKey> master)
      : path_(std::move(path)), master_(std::move(master)) {}

  // Errors: those of security::Keyring. What is sealed is text.
  [[nodiscard]] Result<std::string> seal(std::string_view plain, const std::string& context);
  [[nodiscard]] Result<std::string> unseal(std::string_view sealed, const std::string& context);
  // Puts a keyring that exists under today's master key, so that an earlier one is no longer needed.
  [[nodiscard]] Status rewrap();

 private:
  [[nodiscard]] Result<security::Keyring*> keyring();

  const std::string path_;
  const std::shared_ptr<const security::MasterKey> master_;
  std::mutex mutex_;
  std::unique_ptr<security::Keyring> keyring_;
};

}  // namespace ez::identity
