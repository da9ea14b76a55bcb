#include "identity/sources.h"

#include <algorithm>
#include <optional>

#include "identity/tokens.h"

namespace ez::identity {
namespace {

constexpr std::size_t kMaxSources = 64;

std::string_view without_time(std::string_view source) {
  const std::size_t end = source.find_first_not_of("0123456789");
  return end != std::string_view::npos && source[end] == '/' ? source.substr(end + 1) : source;
}

std::string with_time(const Account& account) {
  return std::to_string(account.created_ms) + "/" + account.principal_id();
}

// Nothing for principals that have no account, such as the token file's.
std::optional<std::string_view> account_name_in(std::string_view principal) {
  for (const std::string_view prefix : {"user:", "service:", "oidc:"}) {
    if (principal.starts_with(prefix)) return principal.substr(prefix.size());
  }
  return std::nullopt;
}

// Empty while it stands.
std::string why_source_ended(const Settings& settings, const Records& records, const std::string& source) {
  if (source.starts_with(kKeyPrefix)) {
    const ApiKey* key = find_record(records.keys, source);
    return key != nullptr && key->revoked ? "the API key " + source + " was revoked" : "";
  }
  const std::string principal(without_time(source));
  if (!account_name_in(principal)) return "";
  const Account* account = find_principal(records, principal);
  if (account == nullptr || (source != principal && source != with_time(*account)))
    return principal + " was removed";
  if (!settings.admits(*account)) return principal + " is disabled";
  return !account->is_local() && settings.roles_of(*account).empty() ? principal + " has no role any more"
                                                                     : "";
}

}  // namespace

const Account* find_principal(const Records& records, std::string_view principal) {
  const Account* account = find_record(records.accounts, account_name_in(principal).value_or(""));
  return account != nullptr && account->principal_id() == principal ? account : nullptr;
}

Sources sources_of(const Records& records, const Caller& caller) {
  if (!account_name_in(caller.principal)) return {};
  const Account* account = find_principal(records, caller.principal);
  Sources sources{account != nullptr ? with_time(*account) : caller.principal};
  if (const ApiKey* key = find_record(records.keys, caller.credential)) {
    sources.push_back(key->id);
    for (const std::string& earlier : key->sources) {
      if (std::ranges::count(sources, earlier) == 0) sources.push_back(earlier);
    }
  }
  // Of a long chain of keys both ends stay: no number of further keys hides the first.
  while (sources.size() > kMaxSources) sources.erase(sources.begin() + kMaxSources / 2);
  return sources;
}

bool comes_from(const Sources& sources, std::string_view source) {
  return std::ranges::any_of(sources,
                             [source](const std::string& one) { return without_time(one) == source; });
}

Status check_sources(const Settings& settings, const Records& records, const Sources& sources) {
  for (const std::string& source : sources) {
    if (std::string why = why_source_ended(settings, records, source); !why.empty())
      return Error(Code::Unauthenticated, std::move(why), "Ask an administrator.");
  }
  return {};
}

ApiKey as_revoked(ApiKey key, std::int64_t now_ms) {
  key.revoked = true;
  key.hash.clear();
  key.expires_ms = now_ms;
  return key;
}

Result<Withdrawn> withdraw(const Realm& realm, const Records& records, Change& change, const Caller& caller,
                           const std::string& source, bool for_good) {
  const std::int64_t now_ms = realm.clock.now_ms();
  const Value details(Value::Map{{"came_from", source}});
  Withdrawn ended{source};
  for (const auto& [id, key] : records.keys) {
    const bool own = account_name_in(source) == key.account;
    if (own && for_good) change.keys[id] = std::nullopt;
    if (key.revoked || !(own || comes_from(key.sources, source))) continue;
    if (key.expires_ms > now_ms) ended.keys.push_back(key);
    if (!for_good) continue;
    if (!own) change.keys[id] = as_revoked(key, now_ms);
    EZ_TRY(realm.record(caller, "key.revoke", "key/" + id, details));
  }
  for (const auto& [name, account] : records.accounts) {
    if (change.accounts.contains(name) || !comes_from(account.invited_by, source)) continue;
    if (account.invitation_hash.empty()) {
      ended.accounts.push_back(name);
    } else if (account.invitation_expires_ms > now_ms) {
      change.accounts[name].emplace(account).invitation_expires_ms = 0;
      ended.invitations.push_back(name);
      EZ_TRY(realm.record(caller, "invitation.revoke", "account/" + name, details));
    }
  }
  return ended;
}

}  // namespace ez::identity
