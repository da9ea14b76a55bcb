// /v1/signin: the ways to a session. They need no credential. The console gets its session as a cookie, which
// no script can read; everybody else in the body.
#include <algorithm>

#include "api/identity_call.h"
#include "http/session_cookie.h"

namespace ez::api {
namespace {

constexpr std::size_t kMaxSignInWord = 256;

Value sign_in_state(std::string_view state) { return Value::Map{{"state", state}}; }

Result<Value> session_answer(IdentityCall& call, const Result<identity::SignedIn>& signed_in) {
  if (!signed_in.ok()) return signed_in.error();
  const std::int64_t lifetime_s = signed_in->lifetime_ms / 1000;
  Value view = sign_in_state("signed_in");
  view.set("principal", signed_in->principal);
  view.set("expires_in_s", lifetime_s);
  if (call.caller.origin.empty()) {
    view.set("token", signed_in->token);
    if (!signed_in->refresh_token.empty()) view.set("refresh_token", signed_in->refresh_token);
  } else {
    call.answer.responder().header("Set-Cookie", http::session_cookie(call.caller.origin, signed_in->token,
                                                                      lifetime_s, call.caller.prefix));
  }
  return view;
}

Result<Value> show_sign_in_ways(IdentityCall& call) {
  Value::List providers;
  for (const identity::ProviderSettings& provider : call.identity.realm.settings.providers)
    providers.emplace_back(
        Value::Map{{"name", provider.name}, {"title", provider.title}, {"mfa", provider.tells_of_mfa()}});
  const bool local = call.identity.realm.store.read([](const identity::Records& records) {
    return std::any_of(records.accounts.begin(), records.accounts.end(),
                       [](const auto& entry) { return entry.second.is_local() && !entry.second.service; });
  });
  return Value(Value::Map{{"local", local}, {"providers", providers}, {"confirms_terminals", true}});
}

Result<Value> sign_in_by_password(IdentityCall& call) {
  const std::string name = call.fields.need_line("name", kMaxAccountNameBytes);
  const std::string password = call.fields.need_line("password", kMaxPasswordBytes);
  const std::string code = call.fields.line("code", kMaxCodeBytes);
  EZ_TRY(call.fields.done());
  // A name that nobody has may be a password in the wrong field.
  if (call.identity.realm.store.read([&](const auto& records) { return records.accounts.contains(name); }))
    call.resource = "account/" + name;
  EZ_ASSIGN(const auto signed_in, call.identity.passwords.sign_in(call.caller, name, password, code));
  if (!signed_in) return sign_in_state("needs_code");
  return session_answer(call, *signed_in);
}

Result<Value> sign_in_by_invitation(IdentityCall& call) {
  const std::string invitation = call.fields.need_line("invitation", kMaxSignInWord);
  const std::string password = call.fields.need_line("password", kMaxPasswordBytes);
  EZ_TRY(call.fields.done());
  return session_answer(call, call.identity.passwords.accept_invitation(call.caller, invitation, password));
}

Result<Value> refresh_session(IdentityCall& call) {
  const std::string token = call.fields.need_line("refresh_token", kMaxSignInWord);
  EZ_TRY(call.fields.done());
  return session_answer(call, call.identity.refresh(call.caller, token));
}

Result<Value> challenge_passkey(IdentityCall& call) {
  EZ_TRY(call.fields.done());
  return call.identity.passkeys.request_options();
}

Result<Value> sign_in_by_passkey(IdentityCall& call) {
  const identity::PasskeyAnswer answer = read_passkey_answer(call.fields);
  EZ_TRY(call.fields.done());
  return session_answer(call, call.identity.passkeys.sign_in(call.caller, answer));
}

Result<Value> begin_at_provider(IdentityCall& call) {
  const std::string provider = call.fields.need_line("provider", kMaxSignInWord);
  const bool step_up = call.fields.flag("mfa", false);
  const bool for_terminal = call.fields.flag("terminal", false);
  EZ_TRY(call.fields.done());
  EZ_ASSIGN(const auto handover,
            call.identity.federation.begin(call.caller, provider, step_up, for_terminal));
  return Value(Value::Map{{"url", handover.url}, {"ticket", handover.ticket}});
}

Result<Value> finish_at_provider(IdentityCall& call) {
  const std::string ticket = call.fields.need_line("ticket", kMaxTicketBytes);
  const identity::Callback callback{
      call.fields.need_line("provider", kMaxSignInWord), call.fields.need_line("state", kMaxSignInWord),
      call.fields.need_line("code", kMaxTicketBytes), call.fields.line("iss", kMaxTicketBytes)};
  EZ_TRY(call.fields.done());
  return session_answer(call, call.identity.federation.finish(call.caller, ticket, callback));
}

Value device_answer(const identity::Handover& handover) {
  return Value::Map{{"url", handover.url},
                    {"ticket", handover.ticket},
                    {"user_code", handover.user_code},
                    {"interval_s", handover.interval_s}};
}

// At the provider where it has the device grant, and otherwise at the console.
Result<Value> begin_for_device(IdentityCall& call) {
  const std::string provider = call.fields.line("provider", kMaxSignInWord);
  const bool step_up = call.fields.flag("mfa", false);
  EZ_TRY(call.fields.done());
  if (!provider.empty()) {
    EZ_ASSIGN(const auto handover, call.identity.federation.begin_device(provider, step_up));
    if (handover) return device_answer(*handover);
  }
  call.refusal = "signin.console";
  EZ_ASSIGN(const auto begun, call.identity.terminals.begin(call.caller, step_up));
  constexpr const char* kPage = "/terminal";
  const std::string& server = call.public_url.empty() ? call.called_url : call.public_url;
  Value view = device_answer({server + kPage, begun.ticket, begun.code, 1});
  if (call.public_url.empty()) view.set("path", kPage);
  return view;
}

Result<Value> finish_for_device(IdentityCall& call) {
  const std::string ticket = call.fields.need_line("ticket", kMaxTicketBytes);
  EZ_TRY(call.fields.done());
  if (identity::Terminals::is_ticket(ticket)) {
    call.refusal = "signin.console";
    EZ_ASSIGN(const auto signed_in, call.identity.terminals.poll(call.caller, ticket));
    if (!signed_in) return sign_in_state("pending");
    return session_answer(call, *signed_in);
  }
  EZ_ASSIGN(const auto poll, call.identity.federation.poll_device(call.caller, ticket));
  if (!poll.signed_in) return sign_in_state(poll.slow_down ? "slow_down" : "pending");
  return session_answer(call, *poll.signed_in);
}

}  // namespace

void add_sign_in_routes(Router& router, Context& context) {
  constexpr auto kHere = IdentityLane::kPasswords;
  constexpr auto kAway = IdentityLane::kProviders;
  constexpr auto kAnybody = std::nullopt;
  const IdentityEndpoint endpoints[] = {
      {Method::kGet, "/v1/signin", kAnybody, "List the ways to sign in", show_sign_in_ways},
      {Method::kPost, "/v1/signin/password", kAnybody, "Sign in with a password", sign_in_by_password, kHere,
       "signin.password"},
      {Method::kPost, "/v1/signin/invitation", kAnybody, "Accept an invitation", sign_in_by_invitation, kHere,
       "signin.invitation"},
      {Method::kPost, "/v1/signin/passkey/options", kAnybody, "Get a challenge for a passkey",
       challenge_passkey, kHere},
      {Method::kPost, "/v1/signin/passkey", kAnybody, "Sign in with a passkey", sign_in_by_passkey, kHere,
       "signin.passkey"},
      {Method::kPost, "/v1/signin/oidc", kAnybody, "Send a browser to a provider", begin_at_provider, kAway,
       "signin.oidc"},
      {Method::kPost, "/v1/signin/oidc/finish", kAnybody, "Sign in with a provider's code",
       finish_at_provider, kAway, "signin.oidc"},
      {Method::kPost, "/v1/signin/device", kAnybody, "Get a code for a terminal", begin_for_device, kAway,
       "signin.oidc"},
      {Method::kPost, "/v1/signin/device/finish", kAnybody, "Ask whether the person has agreed",
       finish_for_device, kAway, "signin.oidc"},
      {Method::kPost, "/v1/signin/refresh", kAnybody, "Renew the tokens of a session", refresh_session, kAway,
       "signin.refresh"}};
  for (const IdentityEndpoint& endpoint : endpoints) add_identity_route(router, context, endpoint);
}

}  // namespace ez::api
