// /v1/me: a person's own sessions, password and second factors.
#include "api/identity_call.h"
#include "http/session_cookie.h"

namespace ez::api {
namespace {

Value::List own_sessions(const IdentityCall& call, const std::string& account) {
  const std::int64_t now = call.identity.realm.clock.now_ms();
  return call.identity.realm.store.read([&](const identity::Records& records) {
    Value::List items;
    for (const auto& [id, session] : records.sessions) {
      if (session.account != account || session.ends_ms <= now || session.is_of_client()) continue;
      items.emplace_back(Value::Map{{"id", id},
                                    {"method", session.method},
                                    {"address", session.address},
                                    {"created_at", format_time(session.created_ms)},
                                    {"ends_at", format_time(session.ends_ms)},
                                    {"current", id == call.caller.credential}});
    }
    return items;
  });
}

Result<Value> show_own_account(IdentityCall& call) {
  Value view(Value::Map{{"principal", call.caller.principal}});
  Value::List clients;
  for (const identity::Session& session : call.identity.consents.given_by(call.caller))
    clients.emplace_back(Value::Map{{"id", session.id},
                                    {"name", session.client.name},
                                    {"address", session.address},
                                    {"ends_at", format_time(session.ends_ms)}});
  if (!clients.empty()) view.set("clients", clients);
  const auto self = call.identity.sessions.self(call.caller);
  if (!self.ok()) return view;
  Value::List passkeys;
  for (const identity::Passkey& passkey : self->account.passkeys)
    passkeys.emplace_back(Value::Map{
        {"id", passkey.id}, {"label", passkey.label}, {"created_at", format_time(passkey.created_ms)}});
  view.set("account", account_view(self->account, call.identity.realm.settings));
  view.set("sessions", own_sessions(call, self->account.name));
  view.set("passkeys", passkeys);
  view.set("recovery_codes_left", static_cast<std::int64_t>(self->account.recovery_hashes.size()));
  if (self->session.second_factor_ms != 0)
    view.set("second_factor_at", format_time(self->session.second_factor_ms));
  return view;
}

Result<Value> sign_self_out(IdentityCall& call) {
  call.ends_access = true;
  const bool everywhere = call.fields.flag("everywhere", false);
  EZ_TRY(call.fields.done());
  EZ_ASSIGN(const identity::Self self, call.identity.sessions.self(call.caller));
  EZ_TRY(everywhere ? call.identity.accounts.sign_out(call.caller, self.account.name)
                    : call.identity.sessions.end(call.caller, self.account.name, self.session.id));
  if (!call.caller.origin.empty())
    call.answer.responder().header("Set-Cookie",
                                   http::session_cookie(call.caller.origin, "", 0, call.caller.prefix));
  return empty_answer({});
}

Result<Value> end_own_session(IdentityCall& call) {
  call.ends_access = true;
  EZ_ASSIGN(const identity::Self self, call.identity.sessions.self(call.caller));
  return empty_answer(call.identity.sessions.end(call.caller, self.account.name, call.parameter));
}

Result<Value> change_own_password(IdentityCall& call) {
  call.ends_access = true;
  const std::string current = call.fields.need_line("current", kMaxPasswordBytes);
  const std::string wanted = call.fields.need_line("password", kMaxPasswordBytes);
  EZ_TRY(call.fields.done());
  return empty_answer(call.identity.passwords.replace(call.caller, current, wanted));
}

Result<Value> offer_totp(IdentityCall& call) {
  EZ_TRY(call.fields.done());
  EZ_ASSIGN(const identity::TotpOffer offer, call.identity.codes.offer(call.caller));
  return Value(Value::Map{{"secret", offer.seed}, {"uri", offer.uri}, {"ticket", offer.ticket}});
}

Result<Value> confirm_totp(IdentityCall& call) {
  const std::string ticket = call.fields.need_line("ticket", kMaxTicketBytes);
  const std::string code = call.fields.need_line("code", kMaxCodeBytes);
  EZ_TRY(call.fields.done());
  EZ_ASSIGN(const auto recovery, call.identity.codes.confirm(call.caller, ticket, code));
  return Value(Value::Map{{"recovery_codes", identity::text_list(recovery)}});
}

Result<Value> remove_totp(IdentityCall& call) {
  return empty_answer(call.identity.codes.remove(call.caller));
}

Result<Value> step_up_by_code(IdentityCall& call) {
  const std::string code = call.fields.need_line("code", kMaxCodeBytes);
  EZ_TRY(call.fields.done());
  return empty_answer(call.identity.codes.step_up(call.caller, code));
}

Result<Value> step_up_by_passkey(IdentityCall& call) {
  const identity::PasskeyAnswer answer = read_passkey_answer(call.fields);
  EZ_TRY(call.fields.done());
  return empty_answer(call.identity.passkeys.step_up(call.caller, answer));
}

Result<Value> offer_passkey(IdentityCall& call) {
  EZ_TRY(call.fields.done());
  return call.identity.passkeys.creation_options(call.caller);
}

Result<Value> add_passkey(IdentityCall& call) {
  const identity::PasskeyAnswer answer = read_passkey_answer(call.fields);
  const std::string label = call.fields.line("label", kMaxCredentialLabelBytes);
  EZ_TRY(call.fields.done());
  return empty_answer(call.identity.passkeys.add(call.caller, answer, label));
}

Result<Value> remove_passkey(IdentityCall& call) {
  return empty_answer(call.identity.passkeys.remove(call.caller, call.parameter));
}

Result<Value> look_up_terminal(IdentityCall& call) {
  const std::string code = call.fields.need_line("code", kMaxCodeBytes);
  EZ_TRY(call.fields.done());
  EZ_ASSIGN(const auto terminal, call.identity.terminals.look_up(call.caller, code));
  return Value(Value::Map{{"code", terminal.code},
                          {"address", terminal.address},
                          {"same_address", terminal.address == call.caller.address},
                          {"asked_at", format_time(terminal.asked_ms)},
                          {"ends_at", format_time(terminal.ends_ms)},
                          {"extendable", terminal.extendable}});
}

Result<Value> decide_terminal(IdentityCall& call) {
  const std::string code = call.fields.need_line("code", kMaxCodeBytes);
  const bool confirm = call.fields.flag("confirm", false);
  EZ_TRY(call.fields.done());
  return empty_answer(call.identity.terminals.decide(call.caller, code, confirm));
}

}  // namespace

void add_own_account_routes(Router& router, Context& context) {
  constexpr auto kOwn = security::Permission::kSelf;
  constexpr auto kQuick = IdentityLane::kStore;
  const IdentityEndpoint endpoints[] = {
      {Method::kGet, "/v1/me", kOwn, "Show your account", show_own_account},
      {Method::kPost, "/v1/me/signout", kOwn, "Sign out, here or everywhere", sign_self_out},
      {Method::kDelete, "/v1/me/sessions/{id}", kOwn, "End one of your sessions", end_own_session},
      {Method::kPost, "/v1/me/terminal", kOwn, "Look up a waiting terminal by its code", look_up_terminal,
       kQuick, "terminal.confirm"},
      {Method::kPost, "/v1/me/terminal/decide", kOwn, "Confirm or deny a terminal", decide_terminal, kQuick,
       "terminal.confirm"},
      {Method::kPost, "/v1/me/password", kOwn, "Change your password", change_own_password,
       IdentityLane::kPasswords, "password.change"},
      {Method::kPost, "/v1/me/totp/options", kOwn, "Get a secret for an authenticator app", offer_totp,
       kQuick, "totp.set"},
      {Method::kPost, "/v1/me/totp", kOwn, "Set up an authenticator app", confirm_totp, kQuick, "totp.set"},
      {Method::kDelete, "/v1/me/totp", kOwn, "Remove your authenticator app", remove_totp, kQuick,
       "totp.remove"},
      {Method::kPost, "/v1/me/passkeys/options", kOwn, "Get a challenge for a new passkey", offer_passkey,
       kQuick, "passkey.add"},
      {Method::kPost, "/v1/me/passkeys", kOwn, "Add a passkey", add_passkey, kQuick, "passkey.add"},
      {Method::kDelete, "/v1/me/passkeys/{id}", kOwn, "Remove a passkey", remove_passkey, kQuick,
       "passkey.remove"},
      {Method::kPost, "/v1/me/mfa/code", kOwn, "Show a code as a second factor", step_up_by_code, kQuick,
       "mfa.code"},
      {Method::kPost, "/v1/me/mfa/passkey", kOwn, "Show a passkey as a second factor", step_up_by_passkey,
       kQuick, "mfa.passkey"}};
  for (const IdentityEndpoint& endpoint : endpoints) add_identity_route(router, context, endpoint);
}

}  // namespace ez::api
