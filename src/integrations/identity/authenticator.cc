#include "identity/authenticator.h"

#include "base/sha256.h"
#include "identity/sources.h"
#include "identity/tokens.h"
#include "security/token_file.h"

namespace ez::identity {
namespace {

using security::Principal;
using security::same_secret;

constexpr const char* kConnectAgain = "Refresh the token, or sign in again in your MCP client.";

Result<Principal> principal_of_account(const Realm& realm, const Records& records, const std::string& name) {
  const Account* account = find_record(records.accounts, name);
  if (account == nullptr || !realm.settings.admits(*account))
    return Error(Code::Unauthenticated, "the account " + name + " is disabled", "Ask an administrator.");
  Principal principal;
  principal.id = account->principal_id();
  principal.kind = account->service ? security::PrincipalKind::kService : security::PrincipalKind::kPerson;
  principal.name = account->profile.name.empty() ? name : account->profile.name;
  principal.groups = account->profile.groups;
  for (const std::string& role : realm.settings.roles_of(*account)) {
    if (auto grant = security::parse_grant(role)) principal.roles.push_back(std::move(*grant));
  }
  return principal;
}

Result<Principal> principal_of_key(const Realm& realm, const Records& records, std::string_view id,
                                   const std::string& hash) {
  constexpr const char* kHint = "An administrator makes a new one with `ez key create`.";
  const ApiKey* key = find_record(records.keys, id);
  if (key == nullptr || !same_secret(key->hash, hash))
    return Error(Code::Unauthenticated, "the API key is not valid here", kHint);
  if (realm.clock.now_ms() >= key->expires_ms)
    return Error(Code::Unauthenticated,
                 "the API key " + key->id + " expired at " + format_time(key->expires_ms), kHint);
  EZ_ASSIGN(Principal principal, principal_of_account(realm, records, key->account));
  if (const Status standing = check_sources(realm.settings, records, key->sources); !standing.ok()) {
    return Error(Code::Unauthenticated,
                 "the API key " + key->id + " ends with who made it, and " + standing.error().message(),
                 kHint);
  }
  principal.scopes = key->scopes;
  return principal;
}

bool is_token_of(const Session& session, const std::string& hash, std::int64_t now_ms) {
  return (same_secret(session.hash, hash) && now_ms < session.expires_ms) ||
         (same_secret(session.previous_hash, hash) && now_ms < session.previous_expires_ms);
}

Result<Principal> principal_of_source(const Realm& realm, const Records& records, const ClientGrant& client) {
  if (!client.source_key.empty())
    return principal_of_key(realm, records, client.source_key, client.source_hash);
  const std::string token = realm.server_token.value();
  if (token.empty() || !same_secret(sha256_hex(token), client.source_hash))
    return Error(Code::Unauthenticated, "the token that allowed this client was replaced", kConnectAgain);
  EZ_ASSIGN(const auto holder, security::TokenAuthenticator(token).authenticate(token));
  return *holder;
}

Result<Principal> principal_of_session(const Realm& realm, const Records& records, std::string_view id,
                                       const std::string& hash) {
  const Session* session = find_record(records.sessions, id);
  if (session == nullptr || !is_token_of(*session, hash, realm.clock.now_ms()))
    return Error(Code::Unauthenticated, "the session has ended",
                 id.starts_with(kClientPrefix) ? kConnectAgain : "Sign in again: `ez login`.");
  EZ_ASSIGN(Principal principal, session->client.has_source()
                                     ? principal_of_source(realm, records, session->client)
                                     : principal_of_account(realm, records, session->account));
  principal.client = session->client.name;
  principal.second_factor_ms = session->second_factor_ms;
  return principal;
}

}  // namespace

bool source_holds(const Realm& realm, const Records& records, const ClientGrant& client) {
  return !client.has_source() || principal_of_source(realm, records, client).ok();
}

Result<std::shared_ptr<const Principal>> AccountAuthenticator::authenticate(std::string_view token) const {
  const std::string_view id = token_id(token);
  const bool is_key = id.starts_with(kKeyPrefix);
  if (!is_key && !id.starts_with(kSessionPrefix) && !id.starts_with(kClientPrefix))
    return others_->authenticate(token);
  const std::string hash = sha256_hex(token);
  const auto find = [&](const Records& records) {
    return is_key ? principal_of_key(realm_, records, id, hash)
                  : principal_of_session(realm_, records, id, hash);
  };
  EZ_ASSIGN(Principal principal, realm_.store.read(find));
  principal.credential = id;
  return std::make_shared<const Principal>(std::move(principal));
}

}  // namespace ez::identity
