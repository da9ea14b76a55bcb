// From an API key or the token of a session to its principal, as the account is at this moment.
#pragma once

#include "identity/realm.h"
#include "security/authenticator.h"

namespace ez::identity {

class AccountAuthenticator final : public security::Authenticator {
 public:
  // Tokens of any other form go to `others`.
  AccountAuthenticator(const Realm& realm, std::shared_ptr<const security::Authenticator> others)
      : realm_(realm), others_(std::move(others)) {}

  [[nodiscard]] Result<std::shared_ptr<const security::Principal>> authenticate(
      std::string_view token) const override;

 private:
  const Realm& realm_;
  const std::shared_ptr<const security::Authenticator> others_;
};

// False when the API key or the token file that allowed the client is no longer valid.
[[nodiscard]] bool source_holds(const Realm& realm, const Records& records, const ClientGrant& client);

}  // namespace ez::identity
