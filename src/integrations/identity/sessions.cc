#include "identity/sessions.h"

#include <algorithm>

#include "base/sha256.h"
#include "identity/authenticator.h"
#include "identity/tokens.h"

namespace ez::identity {
namespace {

constexpr std::size_t kRefreshHashesKept = 128;

Error session_over(const char* why = "the session has ended") {
  return Error(Code::SignInFailed, why, "Sign in again: `ez login`.");
}

Result<Self> self_in(const Records& records, std::string_view session_id) {
  const Session* session = find_record(records.sessions, session_id);
  if (session == nullptr) {
    return Error(Code::WrongState, "this needs the session of a person; a key or the token file has none",
                 "Sign in with `ez login`.");
  }
  if (session->account.empty()) return Self{*session, Account()};
  EZ_ASSIGN(Account account, records.account(session->account));
  return Self{*session, std::move(account)};
}

void store_session(Change& change, const Session& session, const Account& account) {
  change.sessions[session.id] = session;
  if (!account.name.empty()) change.accounts[account.name] = account;
}

std::string audited_as(const Session& session) {
  return session.account.empty() ? "session/" + session.id : "account/" + session.account;
}

Value naming_client(const Session& session, Value details) {
  if (session.is_of_client()) details.set("client", session.client.name);
  return details;
}

}  // namespace

bool is_of_browser(const Caller& caller, const Session& session) {
  return !caller.origin.empty() && session.refresh_hashes.empty() && session.method != kConsoleMethod;
}

SignedIn Sessions::issue(Session& session, const Account& account, bool refreshable) const {
  const std::int64_t now = realm_.clock.now_ms();
  SignedIn signed_in;
  signed_in.principal = account.principal_id();
  signed_in.token = new_token(session.id);
  signed_in.lifetime_ms = std::min(realm_.settings.session_ms, session.ends_ms - now);
  if (refreshable && session.is_of_client()) signed_in.lifetime_ms = std::min(signed_in.lifetime_ms, kHourMs);
  session.previous_hash = std::exchange(session.hash, sha256_hex(signed_in.token));
  session.previous_expires_ms = std::exchange(session.expires_ms, now + signed_in.lifetime_ms);
  if (refreshable) {
    signed_in.refresh_token = new_token(session.id);
    auto& hashes = session.refresh_hashes;
    if (hashes.size() >= kRefreshHashesKept) hashes.erase(hashes.begin());
    hashes.push_back(sha256_hex(signed_in.refresh_token));
  }
  return signed_in;
}

void Sessions::make_room(const Records& records, Change& change, const Session& added) const {
  const std::int64_t now = realm_.clock.now_ms();
  std::size_t count = 0;
  const Session* oldest = nullptr;
  for (const auto& [id, session] : records.sessions) {
    if (session.ends_ms <= now) {
      change.sessions[id] = std::nullopt;
    } else if (session.account == added.account && session.is_of_client() == added.is_of_client()) {
      ++count;
      if (oldest == nullptr || session.created_ms < oldest->created_ms) oldest = &session;
    }
  }
  if (oldest != nullptr && count >= kMaxOfAccount) change.sessions[oldest->id] = std::nullopt;
}

Result<SignedIn> Sessions::begin(const Records& records, Change& change, Caller caller,
                                 const Account& account, const Proof& proof) const {
  const Settings& settings = realm_.settings;
  if (!settings.admits(account))
    return Error(Code::SignInFailed, "the account " + account.name + " is disabled", "Ask an administrator.");
  // A provider's person stays only as long as the provider can be asked about them.
  const bool refreshable =
      proof.renewable && caller.origin.empty() && settings.refresh_ms > settings.session_ms &&
      (account.is_local() || proof.client.has_source() || !proof.sealed_provider_token.empty());
  Session session;
  session.client = proof.client;
  session.id = new_token_id(session.is_of_client() ? kClientPrefix : kSessionPrefix);
  session.account = account.name;
  session.method = proof.method;
  session.address = caller.address;
  const Session* const parent = proof.confirmed_by;
  session.created_ms = parent != nullptr ? parent->created_ms : realm_.clock.now_ms();
  session.ends_ms = session.created_ms + (refreshable ? settings.refresh_ms : settings.session_ms);
  if (parent != nullptr && !refreshable) session.ends_ms = parent->expires_ms;
  session.second_factor_ms = proof.second_factor_ms;
  session.sealed_provider_token = proof.sealed_provider_token;
  SignedIn signed_in = issue(session, account, refreshable);
  make_room(records, change, session);
  store_session(change, session, account);
  caller.principal = signed_in.principal;
  Value details = Value::Map{{"session", session.id},
                             {"roles", text_list(settings.roles_of(account))},
                             {"second_factor", proof.second_factor_ms != 0}};
  if (parent != nullptr) details.set("confirmed_by", parent->id);
  EZ_TRY(
      realm_.record(caller, "signin." + proof.method, audited_as(session), naming_client(session, details)));
  return signed_in;
}

Result<SignedIn> Sessions::begin_confirmed(const Caller& caller, const std::string& by_session, Proof proof) {
  SignedIn signed_in;
  const auto open_session = [&](const Records& records, Change& change) -> Status {
    proof.confirmed_by = find_record(records.sessions, by_session);
    if (proof.confirmed_by == nullptr || proof.confirmed_by->ends_ms <= realm_.clock.now_ms())
      return session_over("the session that confirmed this sign-in has ended");
    Session browser = *proof.confirmed_by;
    EZ_ASSIGN(const Account account, records.account(browser.account));
    if (proof.renewable) {
      // Moved, not copied: providers that rotate refresh tokens revoke one that is used twice.
      proof.sealed_provider_token = std::exchange(browser.sealed_provider_token, {});
      change.sessions[browser.id] = browser;
    }
    EZ_ASSIGN(signed_in, begin(records, change, caller, account, proof));
    return {};
  };
  EZ_TRY(realm_.store.update(open_session));
  return signed_in;
}

// A cookie alone must not buy a session that outlasts it.
bool Sessions::may_renew(const Self& self) const {
  const std::int64_t proved_ms = std::max(self.session.created_ms, self.session.second_factor_ms);
  return realm_.settings.refresh_ms > realm_.settings.session_ms &&
         proved_ms > realm_.clock.now_ms() - kFreshMs &&
         (self.account.is_local() || !self.session.sealed_provider_token.empty());
}

Result<Self> Sessions::check_refresh(const Caller& caller, const std::string& refresh_token,
                                     const std::string& client_id) {
  auto found =
      realm_.store.read([&](const Records& records) { return self_in(records, token_id(refresh_token)); });
  if (!found.ok() || found->session.ends_ms <= realm_.clock.now_ms() ||
      !realm_.settings.admits(found->account))
    return session_over();
  const auto& hashes = found->session.refresh_hashes;
  const auto at = std::find(hashes.begin(), hashes.end(), sha256_hex(refresh_token));
  if (at == hashes.end()) return session_over();
  if (found->session.client.id_hash != (client_id.empty() ? "" : sha256_hex(client_id)))
    return session_over("the refresh token is for another client");
  if (at + 1 == hashes.end()) return found;
  EZ_TRY(end(caller, found->account.name, found->session.id));
  return session_over("the refresh token was used before, so its session has been ended");
}

Result<SignedIn> Sessions::refresh(Caller caller, const Self& checked) {
  caller.principal = checked.account.principal_id();
  Result<SignedIn> outcome = session_over();
  const auto decide = [&](const Records& records, Change& change) -> Status {
    const std::string& id = checked.session.id;
    auto now = self_in(records, id);
    if (!now.ok() || !source_holds(realm_, records, now->session.client)) return session_over();
    if (now->session.hash != checked.session.hash) {  // the same token, twice at once
      change.sessions[id] = std::nullopt;
      return realm_.record(caller, "session.end", "session/" + id);
    }
    now->session.sealed_provider_token = checked.session.sealed_provider_token;
    now->account.profile = checked.account.profile;
    // Who could not sign in does not stay: rules of the policy also reach those without a role.
    if (!now->account.is_local() && realm_.settings.roles_of(now->account).empty()) {
      outcome = session_over("no rule gives you a role here any more");
      change.accounts[now->account.name] = now->account;
      change.end_sessions(records, now->account.name);
      return realm_.record(caller, "account.update", "account/" + now->account.name,
                           Value::Map{{"principal", caller.principal}, {"roles", Value::List{}}});
    }
    outcome = issue(now->session, now->account, true);
    store_session(change, now->session, now->account);
    return realm_.record(
        caller, "signin.refresh", audited_as(now->session),
        naming_client(
            now->session,
            Value::Map{{"session", id}, {"roles", text_list(realm_.settings.roles_of(now->account))}}));
  };
  EZ_TRY(realm_.store.update(decide));
  return outcome;
}

Result<Self> Sessions::self(const Caller& caller) const {
  return realm_.store.read([&](const Records& records) { return self_in(records, caller.credential); });
}

Status Sessions::edit(const Caller& caller, const char* action,
                      const std::function<Status(Self&, const Records&, Change&)>& decide) {
  return realm_.store.update([&](const Records& records, Change& change) -> Status {
    EZ_ASSIGN(Self own, self_in(records, caller.credential));
    EZ_TRY(decide(own, records, change));
    change.accounts[own.account.name] = own.account;
    change.sessions[own.session.id] = own.session;
    return realm_.record(caller, action, "account/" + own.account.name);
  });
}

Status Sessions::check_fresh(const Self& self) const {
  const std::int64_t since = realm_.clock.now_ms() - kFreshMs;
  if (self.session.second_factor_ms > since) return {};
  const ProviderSettings* provider = realm_.settings.provider(self.account.profile.provider);
  if (!self.account.sealed_totp.empty() || !self.account.passkeys.empty() ||
      (provider != nullptr && provider->tells_of_mfa()))
    return Error(Code::MfaRequired, "changing second factors needs one that was shown in the last 10 minutes",
                 "Show it with `ez login --mfa`, then repeat it.");
  if (self.session.created_ms > since) return {};
  return Error(Code::WrongState, "a first second factor is set up within 10 minutes of signing in",
               "Sign in again, then repeat this.");
}

Status Sessions::end(const Caller& caller, const std::string& account, const std::string& id) {
  return realm_.store.update([&](const Records& records, Change& change) -> Status {
    const Session* session = find_record(records.sessions, id);
    if (session == nullptr || session->account != account)
      return Error(Code::CredentialNotFound, "you have no session with that id");
    change.sessions[id] = std::nullopt;
    return realm_.record(caller, "session.end", "session/" + id,
                         naming_client(*session, Value::Map{{"account", account}}));
  });
}

}  // namespace ez::identity
