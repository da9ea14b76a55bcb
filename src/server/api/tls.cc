// The built-in authority: invitations, the certificates of workers, and their end.
#include "api/context.h"
#include "api/revocations.h"
#include "base/fields.h"
#include "security/authorizer.h"
#include "security/tls/authority.h"

namespace ez::api {
namespace {

constexpr std::int64_t kUsualInvitationS = 3'600;
constexpr std::int64_t kLongestInvitationS = 30 * 86'400;
constexpr std::size_t kMaxPublicKeyBytes = 4'096;

Result<security::Authority*> authority_of(const Context& context) {
  if (context.services.authority != nullptr) return context.services.authority;
  return Error(Code::WrongState, "this server does not speak TLS", "Start it with `ez up --tls auto`.");
}

// Answers with what the change gives, which waits for the disk.
Status change_authority(Context& context, const DeferredPtr& answer, int status,
                        std::function<Result<Value>()> change) {
  transfer(context, answer, [&context, answer, status, run = std::move(change)] {
    const Result<Value> changed = run();
    const bool revoked = changed.ok() && status == 200;
    if (revoked) return answer_revocation(context, *answer, status, *changed);
    answer->result(status, changed);
  });
  return {};
}

Result<Value> chain_view(const Result<std::string>& chain) {
  if (!chain.ok()) return chain.error();
  return Value(Value::Map{{"certificate", *chain}});
}

// The last of the fields.
Result<security::Key> key_to_certify(Fields& fields) {
  const std::string pem = fields.text("public_key", kMaxPublicKeyBytes);
  EZ_TRY(fields.done());
  auto key = security::Key::from_pem(pem);
  if (!key.ok()) return key.error().in("public_key");
  return key;
}

Status show_tls(Context& context, Request&, const DeferredPtr& answer) {
  const security::Authority* authority = context.services.authority;
  Value view(Value::Map{{"enabled", authority != nullptr}});
  Value::List workers;
  if (authority != nullptr) {
    view.set("authority", authority->certificate().pem());
    for (const auto& worker : authority->workers()) {
      workers.emplace_back(Value::Map{{"name", worker.name},
                                      {"state", worker.token_sha256.empty() ? "joined" : "invited"},
                                      {"expires_at", format_time(worker.expires_ms)}});
    }
  }
  view.set("workers", std::move(workers));
  answer->json(200, view);
  return {};
}

Status invite_worker(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  const std::string name = fields.need_line("name", 64);
  const std::int64_t expires_ms = context.services.clock.now_ms() +
                                  fields.number("ttl_s", kUsualInvitationS, 1, kLongestInvitationS) * 1000;
  EZ_TRY(fields.done());
  EZ_ASSIGN(auto* authority, authority_of(context));
  EZ_TRY(answer->record("certificate.invite", "worker/" + name));
  const identity::Sources sources = sources_of_caller(context, *answer);
  return change_authority(context, answer, 201, [=]() -> Result<Value> {
    EZ_ASSIGN(const std::string token, authority->invite(name, expires_ms, sources));
    return Value(Value::Map{{"name", name}, {"token", token}, {"expires_at", format_time(expires_ms)}});
  });
}

Status revoke_worker(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(auto* authority, authority_of(context));
  const std::string name = request.parameter("name");
  EZ_TRY(answer->record("certificate.revoke", "worker/" + name));
  return change_authority(context, answer, 200, [=]() -> Result<Value> {
    EZ_TRY(authority->revoke(name));
    return Value(Value::Map{{"name", name}});
  });
}

Status join_worker(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  EZ_ASSIGN(auto* authority, authority_of(context));
  Fields fields(body);
  const std::string token = fields.need_line("token", 256);
  const Result<std::string> name = authority->invited(token);
  EZ_TRY(
      context.services.authorizer->audit().record({.principal = name.ok() ? "agent:" + *name : "",
                                                   .action = "certificate.join",
                                                   .resource = name.ok() ? "worker/" + *name : request.path,
                                                   .allowed = name.ok(),
                                                   .reason = name.ok() ? "" : name.error().message(),
                                                   .address = request.peer_address,
                                                   .request_id = request.id}));
  if (!name.ok()) return name.error();
  EZ_ASSIGN(const security::Key key, key_to_certify(fields));
  return change_authority(context, answer, 201, [=] { return chain_view(authority->join(token, key)); });
}

Status renew_worker(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  EZ_ASSIGN(auto* authority, authority_of(context));
  const auto worker = request.certified;
  if (worker != request.principal)
    return Error(Code::RequestInvalid, "a certificate is renewed by a request that it alone authenticates");
  Fields fields(body);
  EZ_ASSIGN(const security::Key key, key_to_certify(fields));
  EZ_TRY(answer->record("certificate.renew", "worker/" + worker->name));
  return change_authority(context, answer, 201, [=] { return chain_view(authority->renew(*worker, key)); });
}

}  // namespace

void add_tls_routes(Router& router, Context& context) {
  using security::Permission;
  const EndpointSpec endpoints[] = {
      {Method::kGet, "/v1/tls", Permission::kIdentityRead, "Show the authority and its workers", show_tls},
      {Method::kPost, "/v1/tls/workers", Permission::kIdentityWrite, "Invite a worker", invite_worker},
      {Method::kDelete, "/v1/tls/workers/{name}", Permission::kIdentityWrite, "Revoke a worker",
       revoke_worker},
      {Method::kPost, "/v1/tls/renew", Permission::kAgentRegister, "Renew the certificate of a worker",
       renew_worker}};
  add_endpoints(router, context, endpoints);
  Route join;
  join.method = Method::kPost;
  join.pattern = "/v1/join";
  join.summary = "Join as a worker";
  join.body_limit = kSmallBody;
  join.handler = handler(context, [&context](Request& request, const DeferredPtr& answer) {
    return join_worker(context, request, answer);
  });
  router.add(std::move(join));
}

}  // namespace ez::api
