#include "identity/sealer.h"

#include <filesystem>

#include "base/base64.h"

namespace ez::identity {

Result<security::Keyring*> Sealer::keyring() {
  std::lock_guard lock(mutex_);
  if (!keyring_) {
    EZ_ASSIGN(keyring_, security::Keyring::open(path_, master_));
  }
  return keyring_.get();
}

Result<std::string> Sealer::seal(std::string_view plain, const std::string& context) {
  EZ_ASSIGN(const security::Keyring* ring, keyring());
  return to_base64(ring->seal(plain, context));
}

Result<std::string> Sealer::unseal(std::string_view sealed, const std::string& context) {
  EZ_ASSIGN(const security::Keyring* ring, keyring());
  return ring->unseal(from_base64(sealed).value_or(""), context);
}

Status Sealer::rewrap() {
  std::error_code failed;
  if (!std::filesystem::exists(path_, failed)) return {};
  EZ_ASSIGN(auto* ring, keyring());
  return ring->rewrap(master_);
}

}  // namespace ez::identity
