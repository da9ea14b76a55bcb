#include "identity/federation.h"

#include <algorithm>

#include "identity/accounts.h"
#include "identity/issuers.h"
#include "identity/tokens.h"
#include "security/token_file.h"
#include "telemetry/log.h"

namespace ez::identity {
namespace {

std::string ticket_text(const Value& ticket, std::string_view name) {
  return std::string(ticket.string_or(name, ""));
}

std::string refresh_context(const Profile& profile) {
  return "refresh/" + profile.provider + "/" + profile.subject;
}

// A person is their issuer and subject. The address only names the account, once: who is given it later does
// not inherit the account.
Result<Account> account_of_profile(const Records& records, const Profile& profile, std::int64_t now_ms) {
  for (const auto& [name, known] : records.accounts) {
    if (known.profile.provider == profile.provider && same_issuer(known.profile.issuer, profile.issuer) &&
        known.profile.subject == profile.subject)
      return known;
  }
  Account account;
  account.name = profile.provider + ":" + (profile.email.empty() ? profile.subject : profile.email);
  account.created_ms = now_ms;
  EZ_TRY(Accounts::check_room(records, account.name));
  return account;
}

}  // namespace

Result<OidcClient> Federation::connect(std::string_view provider) {
  const ProviderSettings* settings = realm_.settings.provider(provider);
  if (settings == nullptr)
    return Error(Code::InvalidArgument,
                 "this server has no identity provider '" + std::string(provider) + "'");
  OidcClient client(*settings, web_, cancel_, realm_.clock);
  EZ_TRY(client.discover());
  return client;
}

// The person's sessions end as well: they go by the groups of an earlier time.
Status Federation::need_groups(const Caller& caller, const Vouched& vouched) {
  if (vouched.groups_known.ok()) return {};
  EZ_TRY(realm_.store.update([&](const Records& records, Change& change) -> Status {
    const auto account = account_of_profile(records, vouched.profile, realm_.clock.now_ms());
    if (account.ok()) change.end_sessions(records, account->name);
    return change.sessions.empty() ? Status()
                                   : realm_.record(caller, "session.end", "account/" + account->name);
  }));
  return vouched.groups_known;
}

Result<SignedIn> Federation::admit(const Caller& caller, const Vouched& vouched, bool for_terminal) {
  EZ_TRY(need_groups(caller, vouched));
  Proof proof{"oidc", vouched.second_factor_ms};
  if (for_terminal && !vouched.refresh_token.empty()) {
    EZ_ASSIGN(proof.sealed_provider_token,
              realm_.sealer.seal(vouched.refresh_token, refresh_context(vouched.profile)));
  }
  std::optional<SignedIn> signed_in;
  Account account;
  const auto decide = [&](const Records& records, Change& change) -> Status {
    EZ_ASSIGN(account, account_of_profile(records, vouched.profile, realm_.clock.now_ms()));
    account.profile = vouched.profile;
    if (!realm_.settings.roles_of(account).empty()) {
      EZ_ASSIGN(signed_in, sessions_.begin(records, change, caller, account, proof));
    } else if (records.accounts.contains(account.name)) {
      change.accounts[account.name] = account;
      change.end_sessions(records, account.name);
    }
    return {};
  };
  EZ_TRY(realm_.store.update(decide));
  if (signed_in) return *signed_in;
  return Error(Code::SignInFailed,
               "no rule gives " + account.name +
                   " a role here (groups: " + std::to_string(account.profile.groups.size()) +
                   (account.profile.email.empty() ? ", no verified address)" : ")"),
               "An administrator adds a rule for your group or address to the provider in security.yaml.");
}

Result<Handover> Federation::begin(const Caller& caller, const std::string& provider, bool step_up,
                                   bool for_terminal) {
  if (caller.origin.empty())
    return Error(Code::RequestInvalid, "this sign-in is the console's; a terminal uses /v1/signin/device");
  EZ_ASSIGN(const OidcClient client, connect(provider));
  const std::string verifier = random_text();
  Form form = client.authorization(verifier, step_up);
  form["state"] = random_text();
  form["nonce"] = random_text();
  form["redirect_uri"] = caller.origin + caller.prefix + "/signin/" + provider;
  const Value::Map kept{{"verifier", verifier},
                        {"terminal", for_terminal},
                        {"state", form["state"]},
                        {"nonce", form["nonce"]},
                        {"redirect_uri", form["redirect_uri"]}};
  EZ_ASSIGN(std::string ticket, realm_.tickets.issue("oidc/" + provider, kept));
  EZ_ASSIGN(std::string url, client.authorization_url(std::move(form), for_terminal));
  return Handover{std::move(url), std::move(ticket)};
}

Result<SignedIn> Federation::finish(const Caller& caller, const std::string& ticket,
                                    const Callback& callback) {
  EZ_ASSIGN(const Value kept, realm_.tickets.open("oidc/" + callback.provider, ticket));
  if (!security::same_secret(kept.string_or("state", ""), callback.state))
    return Error(Code::SignInFailed, "the answer belongs to another sign-in (state)", "Begin again.");
  EZ_ASSIGN(const OidcClient client, connect(callback.provider));
  EZ_TRY(client.check_issuer(callback.issuer));
  const Form form{{"grant_type", "authorization_code"},
                  {"code", callback.code},
                  {"redirect_uri", ticket_text(kept, "redirect_uri")},
                  {"code_verifier", ticket_text(kept, "verifier")}};
  EZ_ASSIGN(const Value tokens, client.grant(form));
  EZ_ASSIGN(const Vouched vouched, client.identify(tokens, kept.string_or("nonce", "")));
  EZ_TRY(realm_.tickets.spend(kept));
  return admit(caller, vouched, kept.bool_or("terminal", false));
}

Result<std::optional<Handover>> Federation::begin_device(const std::string& provider, bool step_up) {
  EZ_ASSIGN(const OidcClient client, connect(provider));
  const std::string verifier = random_text();  // a provider that demands PKCE of a client does so here, too
  const auto granted = client.authorize_device(client.authorization(verifier, step_up));
  if (!granted.ok()) {
    EZ_LOG(kDebug, "identity", "no device grant", {"reason", granted.error().message()});
    return std::optional<Handover>();
  }
  const Value& answer = *granted;
  const Value::Map kept{
      {"provider", provider}, {"verifier", verifier}, {"device_code", answer.string_or("device_code", "")}};
  Handover handover;
  EZ_ASSIGN(handover.ticket, realm_.tickets.issue("device", kept));
  handover.url = answer.string_or("verification_uri_complete", answer.string_or("verification_uri", ""));
  handover.user_code = answer.string_or("user_code", "");
  handover.interval_s = std::clamp<std::int64_t>(answer.int_or("interval", 5), 1, 60);
  return std::optional(std::move(handover));
}

Result<DevicePoll> Federation::poll_device(const Caller& caller, const std::string& ticket) {
  EZ_ASSIGN(const Value kept, realm_.tickets.open("device", ticket));
  EZ_ASSIGN(const OidcClient client, connect(kept.string_or("provider", "")));
  const Form form{{"grant_type", "urn:ietf:params:oauth:grant-type:device_code"},
                  {"device_code", ticket_text(kept, "device_code")},
                  {"code_verifier", ticket_text(kept, "verifier")}};
  EZ_ASSIGN(const Value tokens, client.grant(form));
  DevicePoll poll;
  if (const std::string_view waiting = tokens.string_or("error", ""); !waiting.empty()) {
    poll.slow_down = waiting == "slow_down";
    return poll;
  }
  EZ_ASSIGN(const Vouched vouched, client.identify(tokens, ""));
  EZ_TRY(realm_.tickets.spend(kept));
  EZ_ASSIGN(poll.signed_in, admit(caller, vouched, true));
  return poll;
}

Status Federation::confirm(const Caller& caller, Self& self) {
  const std::string context = refresh_context(self.account.profile);
  EZ_ASSIGN(const std::string token, realm_.sealer.unseal(self.session.sealed_provider_token, context));
  EZ_ASSIGN(const OidcClient client, connect(self.account.profile.provider));
  const auto tokens = client.grant({{"grant_type", "refresh_token"}, {"refresh_token", token}});
  if (!tokens.ok()) {
    if (tokens.error().code() == Code::SignInFailed)
      EZ_TRY(sessions_.end(caller, self.account.name, self.session.id));
    return tokens.error();
  }
  EZ_ASSIGN(const Vouched vouched, client.identify_again(*tokens, self.account.profile));
  EZ_TRY(need_groups(caller, vouched));
  self.account.profile = vouched.profile;
  if (!vouched.refresh_token.empty()) {
    EZ_ASSIGN(self.session.sealed_provider_token, realm_.sealer.seal(vouched.refresh_token, context));
  }
  return {};
}

}  // namespace ez::identity
