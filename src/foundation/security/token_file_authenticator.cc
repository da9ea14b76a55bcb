#include "security/token_file_authenticator.h"

namespace ez::security {

Result<std::shared_ptr<const Principal>> TokenFileAuthenticator::authenticate(std::string_view token) const {
  const auto now = std::chrono::steady_clock::now();
  const std::lock_guard lock(mutex_);
  if (auto principal = known_.authenticate(token); principal.ok() && now < known_until_) return principal;
  known_ = TokenAuthenticator(token_.value());
  known_until_ = now + std::chrono::milliseconds(100);
  return known_.authenticate(token);
}

}  // namespace ez::security
