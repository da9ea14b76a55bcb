// Passwords of local people, kept as Argon2id hashes. Each call takes a core for some tens of milliseconds.
// Errors: SIGN_IN_FAILED, SIGN_IN_THROTTLED, INVALID_ARGUMENT (a new password is too short).
#pragma once

#include <optional>

#include "identity/codes.h"

namespace ez::identity {

class Passwords {
 public:
  Passwords(Realm& realm, Sessions& sessions, Codes& codes)
      : realm_(realm), sessions_(sessions), codes_(codes) {}

  // Nothing: the password is right, and the account wants a code with it.
  [[nodiscard]] Result<std::optional<SignedIn>> sign_in(const Caller& caller, const std::string& name,
                                                        const std::string& password, const std::string& code);
  [[nodiscard]] Result<SignedIn> accept_invitation(const Caller& caller, const std::string& invitation,
                                                   const std::string& password);
  // Ends the account's other sessions.
  [[nodiscard]] Status replace(const Caller& caller, const std::string& current, const std::string& wanted);

 private:
  // The account as it was when the password fitted. An unknown name takes as long and gets the same answer.
  [[nodiscard]] Result<Account> verify(const Caller& caller, const std::string& name,
                                       const std::string& password);

  Realm& realm_;
  Sessions& sessions_;
  Codes& codes_;
  Throttle throttle_{20'000};  // by name and address, so that a stranger locks nobody out
};

}  // namespace ez::identity
