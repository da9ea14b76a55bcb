// /v1/me/consent and /v1/me/clients: the MCP clients that act for the caller.
#include "api/identity_call.h"
#include "api/oauth.h"

namespace ez::api {
namespace {

Result<Value> look_up_consent(IdentityCall& call) {
  const std::string text = call.fields.line("query", http::kMaxTargetBytes);
  EZ_TRY(call.fields.done());
  EZ_ASSIGN(const http::Query query, http::Query::parse(text));
  EZ_ASSIGN(const auto asked, call.identity.consents.look_up(call.caller, query, call.issuer));
  return Value(Value::Map{{"client", asked.client.name},
                          {"publisher", asked.client.publisher},
                          {"redirect_uri", asked.redirect_uri},
                          {"ticket", asked.ticket},
                          {"ends_at", format_time(asked.ends_ms)},
                          {"extendable", asked.extendable}});
}

Result<Value> decide_consent(IdentityCall& call) {
  const std::string ticket = call.fields.need_line("ticket", kMaxTicketBytes);
  const bool allow = call.fields.flag("allow", false);
  EZ_TRY(call.fields.done());
  EZ_ASSIGN(const std::string url, call.identity.consents.decide(call.caller, ticket, allow));
  return Value(Value::Map{{"url", url}});
}

Result<Value> disconnect_client(IdentityCall& call) {
  call.ends_access = true;
  for (const identity::Session& session : call.identity.consents.given_by(call.caller)) {
    if (session.id == call.parameter)
      return empty_answer(call.identity.sessions.end(call.caller, session.account, session.id));
  }
  return Error(Code::CredentialNotFound, "you have no MCP client with that id");
}

}  // namespace

void add_consent_routes(Router& router, Context& context) {
  constexpr auto kOwn = security::Permission::kSelf;
  const IdentityEndpoint endpoints[] = {
      {Method::kPost, "/v1/me/consent", kOwn, "Check the authorization request of an MCP client",
       look_up_consent, IdentityLane::kClients, "client.allow"},
      {Method::kPost, "/v1/me/consent/decide", kOwn, "Allow or deny an MCP client", decide_consent,
       IdentityLane::kStore, "client.allow"},
      {Method::kDelete, "/v1/me/clients/{id}", kOwn, "Disconnect an MCP client", disconnect_client}};
  for (const IdentityEndpoint& endpoint : endpoints) add_identity_route(router, context, endpoint);
}

}  // namespace ez::api
