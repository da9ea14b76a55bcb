// TokenAuthenticator for a token file that may be replaced. The new token works at once; the old one stops
// working within a tenth of a second, so that most requests need no system call.
#pragma once

#include <chrono>
#include <mutex>

#include "base/credential.h"
#include "security/authenticator.h"

namespace ez::security {

class TokenFileAuthenticator final : public Authenticator {
 public:
  // `token` has been read once.
  explicit TokenFileAuthenticator(Credential token) : token_(std::move(token)), known_(token_.value()) {}
  [[nodiscard]] Result<std::shared_ptr<const Principal>> authenticate(std::string_view token) const override;

 private:
  const Credential token_;
  mutable std::mutex mutex_;
  mutable TokenAuthenticator known_;
  mutable std::chrono::steady_clock::time_point known_until_;
};

}  // namespace ez::security
