#include "identity/after_restore.h"

namespace ez::identity {

Status end_restored_credentials(Realm& realm) {
  const bool is_empty = realm.store.read(
      [](const Records& records) { return records.accounts.empty() && records.sessions.empty(); });
  if (is_empty) return {};
  const std::int64_t now_ms = realm.clock.now_ms();
  return realm.store.update([&](const Records& records, Change& change) -> Status {
    for (const auto& [id, key] : records.keys) {
      if (key.expires_ms > now_ms) change.keys[id].emplace(key).expires_ms = now_ms;
    }
    for (const auto& [id, session] : records.sessions) change.sessions[id] = std::nullopt;
    for (const auto& [name, account] : records.accounts) {
      if (account.invitation_expires_ms > now_ms)
        change.accounts[name].emplace(account).invitation_expires_ms = 0;
    }
    return {};
  });
}

}  // namespace ez::identity
