// Passkeys: one signs a local person in, and is a second factor for anybody.
// Errors: SIGN_IN_FAILED, CREDENTIAL_NOT_FOUND, and those of Sessions.
#pragma once

#include "identity/sessions.h"
#include "identity/webauthn.h"

namespace ez::identity {

class Passkeys {
 public:
  Passkeys(Realm& realm, Sessions& sessions) : realm_(realm), sessions_(sessions) {}

  // PublicKeyCredentialCreationOptionsJSON, for add().
  [[nodiscard]] Result<Value> creation_options(const Caller& caller);
  [[nodiscard]] Status add(const Caller& caller, const PasskeyAnswer& answer, const std::string& label);
  [[nodiscard]] Status remove(const Caller& caller, const std::string& id);

  // PublicKeyCredentialRequestOptionsJSON, for sign_in() or step_up().
  [[nodiscard]] Result<Value> request_options();
  [[nodiscard]] Result<SignedIn> sign_in(const Caller& caller, const PasskeyAnswer& answer);
  [[nodiscard]] Status step_up(const Caller& caller, const PasskeyAnswer& answer);

 private:
  [[nodiscard]] Status verify(Account& account, const PasskeyAnswer& answer);

  Realm& realm_;
  Sessions& sessions_;
};

}  // namespace ez::identity
