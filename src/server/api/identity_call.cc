#include "api/identity_call.h"

#include "api/oauth.h"
#include "api/revocations.h"
#include "base/base64.h"
#include "http/limiter.h"
#include "http/session_cookie.h"
#include "security/crypto/primitives.h"
#include "teamwork/teamwork.h"

namespace ez::api {
namespace {

constexpr std::size_t kWaitingSignIns = 64;
// For each route. A lane has five routes, so one address cannot fill it.
constexpr std::int64_t kWaitingSignInsOfAddress = 12;

Result<identity::Caller> identity_caller(const Request& request) {
  identity::Caller caller{.address = request.peer_address, .request_id = request.id};
  if (request.principal) {
    caller.principal = request.principal->id;
    caller.credential = request.principal->credential;
  }
  if (const auto page = request.headers.find(http::kConsoleHeader); page && request.method != Method::kGet) {
    if (page != request.headers.find("origin"))
      return Error(Code::RequestInvalid, "X-Ez-Console differs from Origin");
    caller.origin = *page;
    caller.prefix = request.prefix;
  }
  return caller;
}

Background& threads_of(Context& context, const IdentityEndpoint& endpoint) {
  if (endpoint.method == Method::kGet) return context.renders;  // reads memory only
  if (endpoint.lane == IdentityLane::kStore) return context.transfers;
  if (endpoint.lane == IdentityLane::kClients) return *context.oauth_calls;
  return endpoint.lane == IdentityLane::kPasswords ? *context.password_checks : *context.provider_calls;
}

void answer_identity_call(Context& context, const IdentityEndpoint& endpoint, IdentityCall call) {
  call.refusal = endpoint.refusal;
  const Result<Value> result = endpoint.answer(call);
  if (result.ok()) {
    if (call.ends_access) return answer_revocation(context, call.answer, call.status, *result);
    call.answer.json(call.status, *result);
    return;
  }
  if (!call.refusal.empty())
    call.identity.realm.record_refusal(call.caller, std::string(call.refusal), call.resource, result.error());
  call.answer.problem(result.error());
}

Status post_identity_call(Context& context, const IdentityEndpoint& endpoint,
                          const std::shared_ptr<http::Limiter>& places, Request& request,
                          const DeferredPtr& answer) {
  identity::Identity* const served = context.services.identity;
  if (served == nullptr)
    return Error(Code::WrongState, "accounts need a running server", "Start it with `ez up`.");
  EZ_ASSIGN(const identity::Caller caller, identity_caller(request));
  EZ_ASSIGN(const Value body, request.json_object());
  const std::string parameter = request.parameters.empty() ? "" : request.parameters.front().second;
  if (!places->connect(caller.address))
    return Error(Code::Overloaded, "too many sign-ins from " + caller.address + " are waiting");
  const teamwork::Teamwork* const team = context.services.teamwork;
  const std::string public_url =
      team == nullptr ? "" : team->address().for_caller(request.headers.find("host").value_or(""));
  std::string called_url = team != nullptr && team->address().tls ? "https://" : "http://";
  called_url += request.headers.find("host").value_or("");
  const std::string issuer = issuer_of(context, request);
  const auto task = [=, &context] {
    places->disconnect(caller.address);
    answer_identity_call(context, endpoint,
                         {*served, caller, Fields(body), parameter, *answer, 200, std::string(endpoint.path),
                          *context.revocations, public_url, called_url, issuer});
  };
  if (threads_of(context, endpoint).post(task)) return {};
  places->disconnect(caller.address);
  return Error(Code::Overloaded, "too many requests about accounts are waiting");
}

}  // namespace

void add_identity_route(Router& router, Context& context, const IdentityEndpoint& endpoint) {
  Route route;
  route.method = endpoint.method;
  route.pattern = endpoint.path;
  route.permission = endpoint.permission;
  route.guarded = true;
  route.summary = endpoint.summary;
  route.body_limit = kSmallBody;
  const http::CallerLimits share{
      .connections_per_address = endpoint.lane == IdentityLane::kStore ? 0 : kWaitingSignInsOfAddress,
      .exempt = {}};
  const auto places = std::make_shared<http::Limiter>(share, context.services.clock);
  route.handler = handler(context, [&context, endpoint, places](Request& request, const DeferredPtr& answer) {
    return post_identity_call(context, endpoint, places, request, answer);
  });
  router.add(std::move(route));
}

identity::PasskeyAnswer read_passkey_answer(Fields& fields) {
  constexpr std::size_t kMostBytes = 4096;
  const auto bytes = [&fields](std::string_view key) {
    const auto decoded = from_base64url(fields.line(key, kMostBytes));
    if (!decoded) fields.fail(key, "must be base64url");
    return decoded.value_or("");
  };
  return {fields.need_line("id", kMostBytes), bytes("client_data"), bytes("authenticator_data"),
          bytes("signature")};
}

Result<Value> empty_answer(const Status& status) {
  EZ_TRY(status);
  return Value(Value::Map{});
}

void add_identity_routes(Router& router, Context& context) {
  if (const identity::Identity* served = context.services.identity) {
    const int threads = served->realm.settings.providers.empty() ? 1 : identity::Federation::kCallsAtOnce;
    context.password_checks = std::make_unique<Background>("ez-passwords", 1, kWaitingSignIns, 1);
    context.provider_calls = std::make_unique<Background>("ez-oidc", threads, kWaitingSignIns, 1);
    context.oauth_calls = std::make_unique<Background>("ez-oauth", 2, kWaitingSignIns, 1);
  }
  add_account_routes(router, context);
  add_sign_in_routes(router, context);
  add_own_account_routes(router, context);
  add_consent_routes(router, context);
}

}  // namespace ez::api
