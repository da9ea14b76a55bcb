#include "identity/records.h"

#include <type_traits>

namespace ez::identity {
namespace {

void each_member(Passkey& passkey, auto visit) {
  visit("id", passkey.id);
  visit("public_key", passkey.public_key);
  visit("algorithm", passkey.algorithm);
  visit("counter", passkey.counter);
  visit("origin", passkey.origin);
  visit("label", passkey.label);
  visit("created_ms", passkey.created_ms);
}

void each_member(Profile& profile, auto visit) {
  visit("provider", profile.provider);
  visit("issuer", profile.issuer);
  visit("subject", profile.subject);
  visit("name", profile.name);
  visit("email", profile.email);
  visit("groups", profile.groups);
}

void each_member(ScheduleNote& note, auto visit) {
  visit("setting", note.setting);
  visit("sources", note.sources);
}

void each_member(Account& account, auto visit) {
  visit("name", account.name);
  visit("service", account.service);
  visit("disabled", account.disabled);
  visit("roles", account.roles);
  visit("created_ms", account.created_ms);
  visit("invitation_hash", account.invitation_hash);
  visit("invitation_expires_ms", account.invitation_expires_ms);
  visit("password_hash", account.password_hash);
  visit("sealed_totp", account.sealed_totp);
  visit("totp_step", account.totp_step);
  visit("recovery_hashes", account.recovery_hashes);
  visit("passkeys", account.passkeys);
  visit("profile", account.profile);
  visit("invited_by", account.invited_by);
  visit("schedules", account.schedules);
  visit("forge_logins", account.forge_logins);
}

void each_member(ApiKey& key, auto visit) {
  visit("id", key.id);
  visit("hash", key.hash);
  visit("account", key.account);
  visit("label", key.label);
  visit("scopes", key.scopes);
  visit("created_ms", key.created_ms);
  visit("expires_ms", key.expires_ms);
  visit("replaced_by", key.replaced_by);
  visit("sources", key.sources);
  visit("revoked", key.revoked);
}

void each_member(ClientGrant& client, auto visit) {
  visit("name", client.name);
  visit("id_hash", client.id_hash);
  visit("source_key", client.source_key);
  visit("source_hash", client.source_hash);
}

void each_member(Session& session, auto visit) {
  visit("id", session.id);
  visit("account", session.account);
  visit("method", session.method);
  visit("address", session.address);
  visit("created_ms", session.created_ms);
  visit("ends_ms", session.ends_ms);
  visit("second_factor_ms", session.second_factor_ms);
  visit("hash", session.hash);
  visit("expires_ms", session.expires_ms);
  visit("previous_hash", session.previous_hash);
  visit("previous_expires_ms", session.previous_expires_ms);
  visit("refresh_hashes", session.refresh_hashes);
  visit("sealed_provider_token", session.sealed_provider_token);
  visit("client", session.client);
}

template <typename T>
constexpr bool kIsVector = false;
template <typename T>
constexpr bool kIsVector<std::vector<T>> = true;

}  // namespace

std::string Account::principal_id() const {
  if (name.empty()) return kTokenFilePrincipal;
  if (service) return "service:" + name;
  return (is_local() ? "user:" : "oidc:") + name;
}

Value text_list(const std::vector<std::string>& texts) { return Value::List(texts.begin(), texts.end()); }

template <typename Record>
Value encode_record(Record record) {
  if constexpr (std::is_integral_v<Record> || std::is_same_v<Record, std::string>) {
    return Value(std::move(record));
  } else if constexpr (kIsVector<Record>) {
    Value::List items;
    for (auto& item : record) items.push_back(encode_record(std::move(item)));
    return items;
  } else {
    Value stored;
    each_member(record,
                [&](const char* name, auto& member) { stored.set(name, encode_record(std::move(member))); });
    return stored;
  }
}

template <typename Record>
bool decode_record(const Value& stored, Record& record) {
  if constexpr (std::is_same_v<Record, bool>) {
    if (stored.is_bool()) record = stored.as_bool();
    return stored.is_bool();
  } else if constexpr (std::is_same_v<Record, std::int64_t>) {
    if (stored.is_int()) record = stored.as_int();
    return stored.is_int();
  } else if constexpr (std::is_same_v<Record, std::string>) {
    if (stored.is_string()) record = stored.as_string();
    return stored.is_string();
  } else if constexpr (kIsVector<Record>) {
    if (!stored.is_list()) return false;
    for (const Value& item : stored.as_list()) {
      if (!decode_record(item, record.emplace_back())) return false;
    }
    return true;
  } else {
    bool whole = stored.is_map();
    each_member(record, [&](const char* name, auto& member) {
      if (const Value* found = stored.find(name)) whole = whole && decode_record(*found, member);
    });
    return whole;
  }
}

template Value encode_record(Account);
template Value encode_record(ApiKey);
template Value encode_record(Session);
template bool decode_record(const Value&, Account&);
template bool decode_record(const Value&, ApiKey&);
template bool decode_record(const Value&, Session&);

}  // namespace ez::identity
