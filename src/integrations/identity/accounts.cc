#include "identity/accounts.h"

#include "base/sha256.h"
#include "identity/forge_logins.h"
#include "identity/tokens.h"

namespace ez::identity {
namespace {

constexpr std::size_t kMaxAccounts = 10'000;

Value audit_details(const Account& account, const Settings& settings) {
  return Value::Map{{"principal", account.principal_id()},
                    {"roles", text_list(settings.roles_of(account))},
                    {"forge_logins", text_list(account.forge_logins)},
                    {"disabled", account.disabled}};
}

}  // namespace

Status Accounts::check_room(const Records& records, const std::string& name) {
  if (records.accounts.contains(name)) {
    return Error(Code::WrongState, "there is an account '" + name + "' already",
                 "`ez account set` changes it, `ez account remove` removes it.");
  }
  if (records.accounts.size() < kMaxAccounts) return {};
  return Error(Code::WrongState, "a server has at most " + std::to_string(kMaxAccounts) + " accounts",
               "Remove some with `ez account remove`.");
}

Result<Invited> Accounts::invite(const Records& records, const Caller& caller, Account account) const {
  if (account.service || !account.is_local()) return Invited{std::move(account), ""};
  account.invited_by = sources_of(records, caller);
  EZ_TRY(check_sources(realm_.settings, records, account.invited_by));
  std::string invitation = new_token(new_token_id(kInvitationPrefix));
  account.invitation_hash = sha256_hex(invitation);
  account.invitation_expires_ms = realm_.clock.now_ms() + kInvitationMs;
  return Invited{std::move(account), std::move(invitation)};
}

Result<Invited> Accounts::add(const Caller& caller, const std::string& name, bool service,
                              const std::vector<std::string>& roles,
                              const std::vector<std::string>& forge_logins) {
  EZ_TRY(check_name(name));
  EZ_TRY(check_roles(roles, realm_.authorizer));
  Account account;
  account.name = name;
  account.service = service;
  account.roles = roles;
  account.created_ms = realm_.clock.now_ms();
  Invited invited;
  const auto decide = [&](const Records& records, Change& change) -> Status {
    EZ_TRY(check_room(records, name));
    EZ_ASSIGN(account.forge_logins, read_forge_logins(records, name, forge_logins));
    EZ_ASSIGN(invited, invite(records, caller, account));
    change.accounts[name] = invited.account;
    return realm_.record(caller, "account.create", "account/" + name,
                         audit_details(account, realm_.settings));
  };
  EZ_TRY(realm_.store.update(decide));
  return invited;
}

Result<Updated> Accounts::update(const Caller& caller, const std::string& name, const AccountUpdate& wanted) {
  if (wanted.roles) EZ_TRY(check_roles(*wanted.roles, realm_.authorizer));
  Account account;
  Withdrawn ended;
  const auto decide = [&](const Records& records, Change& change) -> Status {
    EZ_ASSIGN(account, records.account(name));
    account.roles = wanted.roles.value_or(account.roles);
    account.disabled = wanted.disabled.value_or(account.disabled);
    if (wanted.forge_logins) {
      EZ_ASSIGN(account.forge_logins, read_forge_logins(records, name, *wanted.forge_logins));
    }
    if (account.disabled) change.end_sessions(records, name);
    change.accounts[name] = account;
    if (wanted.disabled.value_or(false)) {
      EZ_ASSIGN(ended, withdraw(realm_, records, change, caller, account.principal_id(), false));
    }
    return realm_.record(caller, "account.update", "account/" + name,
                         audit_details(account, realm_.settings));
  };
  EZ_TRY(realm_.store.update(decide));
  return Updated{std::move(account), std::move(ended)};
}

Result<Invited> Accounts::reset(const Caller& caller, const std::string& name) {
  Invited invited;
  const auto decide = [&](const Records& records, Change& change) -> Status {
    EZ_ASSIGN(Account account, records.account(name));
    if (account.service)
      return Error(Code::WrongState, name + " is a service, which has only keys",
                   "`ez key rotate` replaces a key.");
    account.password_hash.clear();
    account.sealed_totp.clear();
    account.recovery_hashes.clear();
    account.passkeys.clear();
    EZ_ASSIGN(invited, invite(records, caller, std::move(account)));
    change.accounts[name] = invited.account;
    change.end_sessions(records, name);
    return realm_.record(caller, "account.reset", "account/" + name);
  };
  EZ_TRY(realm_.store.update(decide));
  return invited;
}

Status Accounts::sign_out(const Caller& caller, const std::string& name) {
  return realm_.store.update([&](const Records& records, Change& change) -> Status {
    EZ_TRY(records.account(name));
    change.end_sessions(records, name);
    return realm_.record(caller, "session.end", "account/" + name);
  });
}

Result<Withdrawn> Accounts::remove(const Caller& caller, const std::string& name) {
  Withdrawn ended;
  const auto decide = [&](const Records& records, Change& change) -> Status {
    EZ_ASSIGN(const Account account, records.account(name));
    change.accounts[name] = std::nullopt;
    change.end_sessions(records, name);
    EZ_ASSIGN(ended, withdraw(realm_, records, change, caller, account.principal_id(), true));
    return realm_.record(caller, "account.remove", "account/" + name,
                         Value::Map{{"principal", account.principal_id()}, {"roles", Value::List{}}});
  };
  EZ_TRY(realm_.store.update(decide));
  return ended;
}

}  // namespace ez::identity
