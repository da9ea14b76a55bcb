// One-time codes as a second factor: those of an authenticator app, and recovery codes. Each counts once.
// Errors: SIGN_IN_FAILED, SIGN_IN_THROTTLED, and those of Sessions.
#pragma once

#include "identity/sessions.h"
#include "identity/throttle.h"

namespace ez::identity {

struct TotpOffer {
  std::string seed;
  std::string uri;  // otpauth://
  std::string ticket;
};

class Codes {
 public:
  Codes(Realm& realm, Sessions& sessions) : realm_(realm), sessions_(sessions) {}

  // Nothing changes until confirm() has seen a code of the new seed. That gives new recovery codes.
  [[nodiscard]] Result<TotpOffer> offer(const Caller& caller);
  [[nodiscard]] Result<std::vector<std::string>> confirm(const Caller& caller, const std::string& ticket,
                                                         const std::string& code);
  [[nodiscard]] Status remove(const Caller& caller);
  // The caller's session has a fresh second factor afterwards.
  [[nodiscard]] Status step_up(const Caller& caller, const std::string& code);
  // Inside a change that stores the account.
  [[nodiscard]] Status spend(Account& account, const std::string& code);

 private:
  Realm& realm_;
  Sessions& sessions_;
  Throttle throttle_{20'000};  // by account: only who has the password or a session gets this far
};

}  // namespace ez::identity
