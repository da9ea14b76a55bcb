#include "identity/api_keys.h"

#include <algorithm>

#include "base/sha256.h"
#include "identity/tokens.h"

namespace ez::identity {
namespace {

constexpr std::size_t kMaxApiKeys = 10'000;
constexpr std::int64_t kExpiredKeysStayMs = 30 * kDayMs;  // so that their users are told what is wrong
constexpr std::int64_t kRevokedKeysStayMs = kDayMs;

Result<ApiKey> key_by_id(const Records& records, const std::string& id) {
  if (const ApiKey* key = find_record(records.keys, id); key != nullptr && !key->revoked) return *key;
  return Error(Code::CredentialNotFound, "there is no API key with that id");
}

}  // namespace

Result<IssuedKey> ApiKeys::issue(const Records& records, Change& change, const Caller& caller, ApiKey key,
                                 std::int64_t lifetime_ms) const {
  key.created_ms = realm_.clock.now_ms();
  key.sources = sources_of(records, caller);
  EZ_TRY(check_sources(realm_.settings, records, key.sources));
  std::size_t count = 0;
  for (const auto& [id, other] : records.keys) {
    if (other.expires_ms + (other.revoked ? kRevokedKeysStayMs : kExpiredKeysStayMs) < key.created_ms) {
      change.keys[id] = std::nullopt;
    } else if (!other.revoked) {
      ++count;
    }
  }
  if (count >= kMaxApiKeys) {
    return Error(Code::WrongState, "a server has at most " + std::to_string(kMaxApiKeys) + " API keys",
                 "Revoke some with `ez key revoke`.");
  }
  key.id = new_token_id(kKeyPrefix);
  key.expires_ms = key.created_ms + lifetime_ms;
  std::string token = new_token(key.id);
  key.hash = sha256_hex(token);
  change.keys[key.id] = key;
  const Value::Map details{{"account", key.account},
                           {"scopes", text_list(key.scopes)},
                           {"expires_at", format_time(key.expires_ms)}};
  EZ_TRY(realm_.record(caller, "key.create", "key/" + key.id, details));
  return IssuedKey{std::move(key), std::move(token)};
}

Result<IssuedKey> ApiKeys::create(const Caller& caller, const ApiKey& wanted, std::int64_t lifetime_ms) {
  for (const std::string& scope : wanted.scopes) {
    if (security::permissions_matching(scope) != 0) continue;
    return Error(Code::InvalidArgument, "the scope '" + scope + "' names no permission",
                 "Scopes look like run.read or run.*; docs/security/authorization.md lists them.");
  }
  IssuedKey issued;
  const auto decide = [&](const Records& records, Change& change) -> Status {
    EZ_ASSIGN(const Account account, records.account(wanted.account));
    if (!account.is_local()) {
      return Error(Code::WrongState,
                   "a key of " + account.name + " would outlive their account at the provider",
                   "People use `ez login`; for a program, `ez account add NAME --service`.");
    }
    EZ_ASSIGN(issued, issue(records, change, caller, wanted, lifetime_ms));
    return {};
  };
  EZ_TRY(realm_.store.update(decide));
  return issued;
}

Result<IssuedKey> ApiKeys::rotate(const Caller& caller, const std::string& id, std::int64_t overlap_ms) {
  IssuedKey issued;
  const auto decide = [&](const Records& records, Change& change) -> Status {
    EZ_ASSIGN(ApiKey old, key_by_id(records, id));
    if (!old.replaced_by.empty())
      return Error(Code::WrongState, id + " was replaced by " + old.replaced_by, "Rotate that key.");
    EZ_ASSIGN(issued, issue(records, change, caller, old, old.expires_ms - old.created_ms));
    old.replaced_by = issued.key.id;
    old.expires_ms = std::min(old.expires_ms, issued.key.created_ms + overlap_ms);
    change.keys[id] = old;
    return realm_.record(
        caller, "key.rotate", "key/" + id,
        Value::Map{{"replaced_by", old.replaced_by}, {"expires_at", format_time(old.expires_ms)}});
  };
  EZ_TRY(realm_.store.update(decide));
  return issued;
}

Result<Withdrawn> ApiKeys::revoke(const Caller& caller, const std::string& id) {
  Withdrawn ended;
  const auto decide = [&](const Records& records, Change& change) -> Status {
    EZ_ASSIGN(ApiKey key, key_by_id(records, id));
    change.keys[id] = as_revoked(std::move(key), realm_.clock.now_ms());
    EZ_ASSIGN(ended, withdraw(realm_, records, change, caller, id, true));
    return realm_.record(caller, "key.revoke", "key/" + id);
  };
  EZ_TRY(realm_.store.update(decide));
  return ended;
}

}  // namespace ez::identity
