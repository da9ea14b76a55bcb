// API keys: a key acts as its account, within its scopes, until it expires.
// Errors: ACCOUNT_NOT_FOUND, CREDENTIAL_NOT_FOUND, INVALID_ARGUMENT, WRONG_STATE.
#pragma once

#include "identity/sources.h"

namespace ez::identity {

struct IssuedKey {
  ApiKey key;
  std::string token;
};

class ApiKeys {
 public:
  explicit ApiKeys(Realm& realm) : realm_(realm) {}

  // `wanted` gives account, label and scopes.
  [[nodiscard]] Result<IssuedKey> create(const Caller& caller, const ApiKey& wanted,
                                         std::int64_t lifetime_ms);
  // A successor with the same scopes and lifetime. The old key works for the overlap, unless it expires
  // sooner.
  [[nodiscard]] Result<IssuedKey> rotate(const Caller& caller, const std::string& id,
                                         std::int64_t overlap_ms);
  // With the keys and invitations that came from it.
  [[nodiscard]] Result<Withdrawn> revoke(const Caller& caller, const std::string& id);

 private:
  [[nodiscard]] Result<IssuedKey> issue(const Records& records, Change& change, const Caller& caller,
                                        ApiKey key, std::int64_t lifetime_ms) const;

  Realm& realm_;
};

}  // namespace ez::identity
