// TransitKey: a key of Vault's transit engine, which never leaves Vault. Threads and errors: as of Vault.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "secrets/vault.h"

namespace ez::secrets {

class TransitKey {
 public:
  // By the fields `key` and `mount`. Without a Vault that is a mistake of the section.
  TransitKey(std::shared_ptr<Vault> vault, security::Section& section);

  [[nodiscard]] Result<std::string> encrypt(std::string_view bytes) const;
  [[nodiscard]] Result<std::string> decrypt(std::string_view ciphertext) const;
  // The same plaintext under the newest version of the key.
  [[nodiscard]] Result<std::string> rewrap(std::string_view ciphertext) const;
  [[nodiscard]] Result<std::string> sign(std::string_view bytes) const;

  [[nodiscard]] const std::string& name() const { return name_; }
  [[nodiscard]] std::string path() const { return mount_ + "/" + name_; }

 private:
  [[nodiscard]] Result<std::string> ask(const std::string& operation, const Value& body,
                                        std::string_view field) const;

  std::shared_ptr<Vault> vault_;
  std::string mount_;
  std::string name_;
};

}  // namespace ez::secrets
