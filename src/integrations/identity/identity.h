// Identity: the accounts of a server and all ways to sign in, put together.
//
// Every part is thread-safe and may wait for the disk, so none is called on an I/O thread; only
// AccountAuthenticator is. Each change is told to the audit first and is durable when it returns; besides its
// own errors it may fail with AUDIT_UNAVAILABLE, IDENTITY_STORE_FAILED or DISK_FULL.
#pragma once

#include "identity/accounts.h"
#include "identity/api_keys.h"
#include "identity/consents.h"
#include "identity/federation.h"
#include "identity/passkeys.h"
#include "identity/passwords.h"
#include "identity/terminals.h"

namespace ez::identity {

struct Identity {
  // `authorizer` and `clock` outlive it. Nothing is written to the folder until there is an account.
  [[nodiscard]] static Result<std::unique_ptr<Identity>> open(
      const std::string& data_dir, const security::SecurityFile& file, const security::Authorizer& authorizer,
      std::shared_ptr<const security::MasterKey> master, Clock& clock);

  // New tokens for the session of a terminal, or of that OAuth client. Errors: SIGN_IN_FAILED;
  // IDENTITY_PROVIDER_FAILED leaves it as it was.
  [[nodiscard]] Result<SignedIn> refresh(const Caller& caller, const std::string& refresh_token,
                                         const std::string& client_id = "");

  Realm realm;
  Accounts accounts{realm};
  ApiKeys keys{realm};
  Sessions sessions{realm};
  Codes codes{realm, sessions};
  Passwords passwords{realm, sessions, codes};
  Passkeys passkeys{realm, sessions};
  Federation federation{realm, sessions};
  Terminals terminals{realm, sessions};
  Consents consents{realm, sessions};

 private:
  Identity(const std::string& data_dir, Settings settings, const security::Authorizer& authorizer,
           std::shared_ptr<const security::MasterKey> master, Clock& clock);
};

}  // namespace ez::identity
