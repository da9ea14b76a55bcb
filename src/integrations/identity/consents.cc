#include "identity/consents.h"

#include <algorithm>

#include "base/base64.h"
#include "base/sha256.h"
#include "http/message.h"
#include "identity/authenticator.h"
#include "identity/tokens.h"
#include "security/calling_agent.h"
#include "security/crypto/primitives.h"
#include "security/token_file.h"

namespace ez::identity {
namespace {

constexpr std::size_t kChallengeLength = 43;  // also that of the shortest verifier
constexpr std::size_t kMaxStateBytes = 2048;

Error bad_authorization(std::string why) {
  return Error(Code::RequestInvalid, std::move(why), "Start the sign-in again in your MCP client.");
}

Status check_authorization(const http::Query& query) {
  if (oauth_parameter(query, "response_type") != "code")
    return bad_authorization("response_type: must be code");
  if (oauth_parameter(query, "code_challenge_method") != "S256" ||
      oauth_parameter(query, "code_challenge").size() != kChallengeLength)
    return bad_authorization("code_challenge: PKCE with the method S256 is required");
  if (oauth_parameter(query, "state").size() > kMaxStateBytes) return bad_authorization("state: is too long");
  return {};
}

// A ticket works only for the credential that was shown the question.
std::string consent_purpose(const Caller& caller) {
  return "consent " + caller.principal + " " + caller.credential;
}

}  // namespace

std::string oauth_parameter(const http::Query& query, std::string_view name) {
  const std::string* value = query.find(name);
  return value == nullptr ? "" : *value;
}

Status check_resource(const http::Query& query, const std::string& issuer) {
  const std::string given = oauth_parameter(query, "resource");
  const std::string ours = issuer + std::string(security::kMcpPath);
  const auto named = http::parse_base_url(given.substr(0, given.find('?')));
  const auto wanted = http::parse_base_url(ours);
  if (given.empty() || http::same_name(given, ours) ||
      (named.ok() && wanted.ok() && http::same_name(named->url(), wanted->url())))
    return {};
  return Error(Code::RequestInvalid, "resource: this server gives tokens only for " + ours,
               "Use that URL in the client. Behind a proxy, start the server with --public-url.");
}

Result<Consents::Giver> Consents::giver_of(const Caller& caller) const {
  const Settings& settings = realm_.settings;
  Giver giver;
  giver.proof.method = "oauth";
  giver.ends_ms = realm_.clock.now_ms() + std::max(settings.refresh_ms, settings.session_ms);
  if (const auto self = sessions_.self(caller); self.ok()) {
    giver.account = self->account.name;
    giver.session = self->session.id;
    giver.proof.second_factor_ms = self->session.second_factor_ms;
    giver.proof.renewable = is_of_browser(caller, self->session) && sessions_.may_renew(*self);
    giver.ends_ms =
        giver.proof.renewable ? self->session.created_ms + settings.refresh_ms : self->session.expires_ms;
    giver.extendable =
        !giver.proof.renewable && !caller.origin.empty() && settings.refresh_ms > settings.session_ms;
    return giver;
  }
  ClientGrant& grant = giver.proof.client;
  if (caller.principal == kTokenFilePrincipal) grant.source_hash = sha256_hex(realm_.server_token.value());
  realm_.store.read([&](const Records& records) {
    const ApiKey* key = find_record(records.keys, caller.credential);
    if (key == nullptr) return;
    giver.account = key->account;
    giver.ends_ms = std::min(giver.ends_ms, key->expires_ms);
    grant.source_key = key->id;
    grant.source_hash = key->hash;
  });
  if (grant.has_source()) return giver;
  return Error(Code::WrongState, "this credential cannot connect an MCP client",
               "Sign in as a person, with an API key or with the server's token.");
}

Result<OauthClient> Consents::find_client(const std::string& id) {
  if (!id.starts_with("https://") || !realm_.settings.client_documents) return registered_client(id);
  const std::unique_lock turn(fetching_, std::try_to_lock);
  if (!turn)
    return Error(Code::Overloaded, "the document of another client is being read", "Reload this page.");
  return fetch_client(id, realm_.outbound);
}

Result<ConsentRequest> Consents::look_up(const Caller& caller, const http::Query& query,
                                         const std::string& issuer) {
  EZ_ASSIGN(const Giver giver, giver_of(caller));
  EZ_TRY(check_authorization(query));
  EZ_TRY(check_resource(query, issuer));
  EZ_ASSIGN(const OauthClient client, find_client(oauth_parameter(query, "client_id")));
  std::string redirect_uri = oauth_parameter(query, "redirect_uri");
  if (redirect_uri.empty() && client.redirect_uris.size() == 1) redirect_uri = client.redirect_uris.front();
  if (!client.may_return_to(redirect_uri))
    return bad_authorization("redirect_uri: the client has not registered it");
  const Value asked = Value::Map{{"client", client.name},
                                 {"client_hash", sha256_hex(client.id)},
                                 {"publisher", client.publisher},
                                 {"redirect_uri", redirect_uri},
                                 {"challenge", oauth_parameter(query, "code_challenge")},
                                 {"state", oauth_parameter(query, "state")},
                                 {"issuer", issuer}};
  EZ_ASSIGN(const std::string ticket, realm_.tickets.issue(consent_purpose(caller), asked));
  return ConsentRequest{client, redirect_uri, ticket, giver.ends_ms, giver.extendable};
}

Result<std::string> Consents::issue_code(const Caller& caller, const Value& asked) {
  EZ_ASSIGN(Giver giver, giver_of(caller));
  giver.proof.client.name = asked.string_or("client", "");
  giver.proof.client.id_hash = asked.string_or("client_hash", "");
  const std::int64_t now = realm_.clock.now_ms();
  const std::lock_guard lock(mutex_);
  std::erase_if(codes_, [&](const auto& entry) { return entry.second.expires_ms <= now; });
  const auto is_own = [&](const auto& entry) { return entry.second.principal == caller.principal; };
  if (std::ranges::count_if(codes_, is_own) >= kMaxCodesOfPrincipal)
    return Error(Code::SignInThrottled, "you have connected too many clients", "Try again in 5 minutes.");
  if (codes_.size() >= kMaxCodes) return Error(Code::Overloaded, "too many clients are signing in");
  std::string code = random_text();
  codes_.emplace(sha256_hex(code),
                 IssuedCode{caller.principal, std::move(giver), std::string(asked.string_or("challenge", "")),
                            std::string(asked.string_or("redirect_uri", "")), now + kCodeLifetimeMs});
  return code;
}

Result<std::string> Consents::decide(const Caller& caller, const std::string& ticket, bool allow) {
  const auto asked = realm_.tickets.open(consent_purpose(caller), ticket);
  if (!asked.ok()) return bad_authorization("this request has expired or was answered already");
  std::string url(asked->string_or("redirect_uri", ""));
  const Value details = Value::Map{{"client", asked->string_or("client", "")},
                                   {"publisher", asked->string_or("publisher", "")},
                                   {"redirect_uri", url}};
  url += url.find('?') == std::string::npos ? '?' : '&';
  if (allow) {
    EZ_ASSIGN(const std::string code, issue_code(caller, *asked));
    EZ_TRY(realm_.tickets.spend(*asked));
    url += "code=" + code;
  } else {
    url += "error=access_denied";
  }
  EZ_TRY(realm_.record(caller, allow ? "client.allow" : "client.deny", std::string(security::kMcpPath),
                       details));
  if (const std::string_view state = asked->string_or("state", ""); !state.empty())
    url += "&state=" + http::percent_encode(state);
  return url + "&iss=" + http::percent_encode(asked->string_or("issuer", ""));
}

Result<SignedIn> Consents::open_session(const Caller& caller, const Giver& giver) {
  if (!giver.session.empty()) return sessions_.begin_confirmed(caller, giver.session, giver.proof);
  SignedIn signed_in;
  const auto open = [&](const Records& records, Change& change) -> Status {
    if (!source_holds(realm_, records, giver.proof.client))
      return Error(Code::SignInFailed, "the credential that allowed this client has ended");
    const Account* account = find_record(records.accounts, giver.account);
    EZ_ASSIGN(signed_in, sessions_.begin(records, change, caller, account != nullptr ? *account : Account(),
                                         giver.proof));
    return {};
  };
  EZ_TRY(realm_.store.update(open));
  return signed_in;
}

Result<SignedIn> Consents::redeem(const Caller& caller, const http::Query& form) {
  const std::string verifier = oauth_parameter(form, "code_verifier");
  const std::string redirect_uri = oauth_parameter(form, "redirect_uri");
  const std::lock_guard lock(mutex_);
  const auto found = codes_.find(sha256_hex(oauth_parameter(form, "code")));
  if (found == codes_.end() || found->second.expires_ms <= realm_.clock.now_ms())
    return Error(Code::SignInFailed, "the code is unknown or has expired");
  IssuedCode& code = found->second;
  if (code.giver.proof.client.id_hash != sha256_hex(oauth_parameter(form, "client_id")) ||
      (!redirect_uri.empty() && redirect_uri != code.redirect_uri))
    return Error(Code::SignInFailed, "the code is for another client_id or redirect_uri");
  if (verifier.size() < kChallengeLength ||
      !security::same_secret(code.challenge, to_base64url(security::sha256(verifier))))
    return Error(Code::SignInFailed, "code_verifier does not match code_challenge");
  if (!code.redeemed_as.empty()) {
    const Status ended = sessions_.end(caller, code.giver.account, code.redeemed_as);
    if (!ended.ok() && ended.error().code() != Code::CredentialNotFound) return ended.error();
    return Error(Code::SignInFailed, "the code was used before, so its session has been ended");
  }
  EZ_ASSIGN(SignedIn signed_in, open_session(caller, code.giver));
  code.redeemed_as = token_id(signed_in.token);
  return signed_in;
}

Status Consents::revoke(Caller caller, const std::string& token) {
  if (!token.starts_with(kClientPrefix)) return {};
  caller.credential = token_id(token);
  const auto self = sessions_.self(caller);
  if (!self.ok()) return {};
  const Session& session = self->session;
  const std::string hash = sha256_hex(token);
  if (hash != session.hash && hash != session.previous_hash &&
      std::ranges::count(session.refresh_hashes, hash) == 0)
    return {};
  caller.principal = self->account.principal_id();
  const Status ended = sessions_.end(caller, session.account, session.id);
  return !ended.ok() && ended.error().code() == Code::CredentialNotFound ? Status() : ended;
}

std::vector<Session> Consents::given_by(const Caller& caller) const {
  std::vector<Session> given;
  const auto giver = giver_of(caller);
  if (!giver.ok()) return given;
  const std::int64_t now = realm_.clock.now_ms();
  realm_.store.read([&](const Records& records) {
    for (const auto& [id, session] : records.sessions) {
      if (!session.is_of_client() || session.account != giver->account || session.ends_ms <= now) continue;
      if (!giver->session.empty() || session.client.source_hash == giver->proof.client.source_hash)
        given.push_back(session);
    }
  });
  return given;
}

}  // namespace ez::identity
