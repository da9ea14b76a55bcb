// Sources: the accounts and API keys that something came from, so that it ends with any of them
// (ADR 160).
//
// An entry is the id of an API key, or a principal. A principal may have the time of its account's creation
// in front ("1790000000000/user:ada"), so that a later account of that name inherits nothing.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "identity/realm.h"

namespace ez::identity {

// Null when it has no account.
[[nodiscard]] const Account* find_principal(const Records& records, std::string_view principal);
// Of what the caller makes now: the caller's account, its API key, and what that key came from.
[[nodiscard]] Sources sources_of(const Records& records, const Caller& caller);
// `source`: a principal or the id of an API key.
[[nodiscard]] bool comes_from(const Sources& sources, std::string_view source);
// Errors: UNAUTHENTICATED, naming the one that was removed, disabled or revoked. A key's expiry ends nothing.
[[nodiscard]] Status check_sources(const Settings& settings, const Records& records, const Sources& sources);

// What has ended in this module together with an account or a key.
struct Withdrawn {
  std::string source;  // its principal or id; empty: nothing has ended
  std::vector<ApiKey> keys{};
  std::vector<std::string> invitations{};  // by account
  std::vector<std::string> accounts{};     // whose invitations came from it and were used: these stay
};

// A part of the change that ends `source`. Without `for_good`, API keys only rest while it is disabled.
[[nodiscard]] Result<Withdrawn> withdraw(const Realm& realm, const Records& records, Change& change,
                                         const Caller& caller, const std::string& source, bool for_good);
// What is kept of a revoked key, until all that came from it has ended.
[[nodiscard]] ApiKey as_revoked(ApiKey key, std::int64_t now_ms);

}  // namespace ez::identity
