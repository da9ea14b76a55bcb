// Secrets: set, list, show, rotate, remove; their delivery to an attempt; Vault's transit keys.
#include "api/secrets.h"

#include <algorithm>

#include "base/base64.h"
#include "base/environment_text.h"
#include "base/fields.h"
#include "base/future.h"
#include "forge/connection.h"
#include "identity/records.h"
#include "orchestration/file/environment.h"
#include "sandbox/known_secrets.h"
#include "security/crypto/primitives.h"
#include "security/lease_keys.h"
#include "teamwork/teamwork.h"

namespace ez::api {
namespace {

using secrets::SecretId;
using secrets::Secrets;
using security::Permission;

constexpr std::uint64_t kSecretBody = 256 * 1024;
constexpr std::size_t kRandomSecretBytes = 32;
constexpr std::size_t kMaxFingerprintedSecrets = 500;
constexpr std::size_t kMaxLeaseKeyBytes = 256;

struct SecretsOfLease {
  std::string name_space;
  std::string task;
  std::set<std::string> names;
};

// Waits for the engine's loop. LEASE_STALE, OUTCOME_UNKNOWN.
Result<SecretsOfLease> secrets_of_lease(engine::Engine& engine, Fence fence) {
  const auto ask = [&engine, fence](auto done) {
    engine.read([fence, done](const core::State& state) {
      const auto lease = state.leases.find(fence);
      const core::Run* run = lease == state.leases.end() ? nullptr : state.find_run(lease->second.run);
      if (run == nullptr || lease->second.cancelled)
        return done(Error(Code::LeaseStale, "the lease of this key has ended"));
      SecretsOfLease found{run->workflow->namespace_name, lease->second.task_key, {}};
      const orchestration::Task& task = run->definition_of(run->tasks[lease->second.task]);
      for (const auto& need : task.secrets) found.names.insert(need.name);
      for (const auto& need : orchestration::setup_secrets_of(task.environment.get()))
        found.names.insert(need.name);
      done(std::move(found));
    });
  };
  return future_of<SecretsOfLease>(ask).get();
}

Result<SecretId> secret_id_of(const Request& request) {
  EZ_TRY(request.query.only({"namespace"}));
  SecretId id{std::string(request.name_space()), request.parameter("name")};
  EZ_TRY(secrets::check_id(id));
  return id;
}

// In order of name; the cursor is the last name itself.
Status list_secrets(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace", "limit", "cursor"}));
  EZ_ASSIGN(const std::size_t limit, list_limit(request));
  const std::string* cursor = request.query.find("cursor");
  const SecretId after{std::string(request.name_space()), cursor == nullptr ? "" : *cursor};
  return with_secrets(context, answer, [after, limit](Secrets& store) -> Result<Value> {
    EZ_ASSIGN(const auto names, store.names(after.name_space));
    Value::List items;
    auto at = std::upper_bound(names.begin(), names.end(), after.name);
    for (; at != names.end() && items.size() < limit; ++at) {
      const auto item = store.describe({after.name_space, *at});
      if (!item.ok() && item.error().code() != Code::SecretNotFound) return item;
      if (item.ok()) items.push_back(*item);
    }
    return Value(
        Value::Map{{"items", items}, {"next_cursor", at == names.end() ? Value() : Value(*(at - 1))}});
  });
}

Status show_secret(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const SecretId id, secret_id_of(request));
  return with_secrets(context, answer, [id](Secrets& store) { return store.describe(id); });
}

template <bool rotates>
Status write_secret(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const SecretId id, secret_id_of(request));
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  std::string value = fields.text("value", secrets::kMaxValueBytes);
  const bool random = fields.flag("random", false);
  if (random != value.empty()) fields.fail("value", "or random must be given, not both");
  EZ_TRY(fields.done());
  if (random) value = to_base64url(security::random_bytes(kRandomSecretBytes));
  return with_secrets(context, answer, [answer, id, value](Secrets& store) -> Result<Value> {
    if (rotates) EZ_TRY(store.describe(id));
    EZ_TRY(answer->record(rotates ? "secret.rotate" : "secret.set", "secret/" + id.name));
    return store.set(id, value);
  });
}

Status remove_secret(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const SecretId id, secret_id_of(request));
  return with_secrets(context, answer, [answer, id](Secrets& store) -> Result<Value> {
    EZ_TRY(store.describe(id));
    EZ_TRY(answer->record("secret.remove", "secret/" + id.name));
    return store.remove(id);
  });
}

Status rekey_secrets(Context& context, Request&, const DeferredPtr& answer) {
  return with_secrets(context, answer, [answer](Secrets& store) -> Result<Value> {
    EZ_TRY(answer->record("secret.rekey", "secret-store"));
    EZ_ASSIGN(const std::uint32_t number, store.rekey());
    return Value(Value::Map{{"key_version", std::int64_t{number}}});
  });
}

// It takes both an agent's credential and the key of the lease: neither another agent nor the task may ask.
Status deliver_secrets(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  const std::string key = fields.need_line("key", kMaxLeaseKeyBytes);
  EZ_TRY(fields.done());
  return with_secrets(context, answer, [&context, answer, key](Secrets& store) -> Result<Value> {
    security::Audit& audit = context.services.authorizer->audit();
    security::AuditEvent event = answer->audit_event();
    event.action = "secret.deliver";
    const auto lease = context.services.lease_keys->read(key);
    const auto wanted = lease ? secrets_of_lease(context.services.engine, lease->fence)
                              : Error(Code::LeaseStale, "that is not the key of a lease");
    if (!wanted.ok()) {
      event.allowed = false;
      event.reason = wanted.error().message();
      EZ_TRY(audit.record(event));
      return wanted.error();
    }
    event.name_space = wanted->name_space;
    event.details = Value::Map{{"run", to_text(lease->run)},
                               {"task", wanted->task},
                               {"fence", static_cast<std::int64_t>(lease->fence.value)}};
    Value::Map delivered;
    for (const std::string& name : wanted->names) {
      EZ_ASSIGN(const auto found, store.deliver({wanted->name_space, name}, lease->fence));
      delivered.emplace_back(name, Value::Map(found.begin(), found.end()));
    }
    for (const std::string& name : wanted->names) {
      event.resource = "secret/" + name;
      EZ_TRY(audit.record(event));
    }
    return Value(Value::Map{{"secrets", std::move(delivered)}});
  });
}

// For what a worker lends to sandboxes (ADR 288). A fingerprint confirms a guess, so only the holder of the
// data directory's token gets any.
Status list_fingerprints(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace"}));
  const std::string name_space(request.name_space());
  return with_secrets(context, answer, [&context, answer, name_space](Secrets& store) -> Result<Value> {
    if (answer->principal() != identity::kTokenFilePrincipal) return Value(Value::Map{{"fingerprints", ""}});
    agents::KnownSecrets known;
    known.add_fingerprints(environment_text(agents::kFingerprintsVariable));
    if (context.services.teamwork != nullptr) {
      for (const auto& connection : context.services.teamwork->ports().forges.connections()) {
        const forge::SecretSource& source = connection->settings().token;
        if (!source.given()) continue;
        if (const Result<std::string> token = source.read(); token.ok()) known.add(*token);
      }
    }
    for (const std::string& value : store.embedded_values(name_space, kMaxFingerprintedSecrets))
      known.add(value);
    return Value(Value::Map{{"fingerprints", known.fingerprints()}});
  });
}

// What is not Vault's own text travels in base64, as the field "plaintext".
struct TransitOperation {
  std::string_view takes;
  std::string_view gives;
  Result<std::string> (secrets::TransitKey::*run)(std::string_view) const;
};
constexpr TransitOperation kTransitEncrypt{"plaintext", "ciphertext", &secrets::TransitKey::encrypt};
constexpr TransitOperation kTransitDecrypt{"ciphertext", "plaintext", &secrets::TransitKey::decrypt};
constexpr TransitOperation kTransitRewrap{"ciphertext", "ciphertext", &secrets::TransitKey::rewrap};
constexpr TransitOperation kTransitSign{"plaintext", "signature", &secrets::TransitKey::sign};

template <const TransitOperation& operation>
Status use_transit(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const SecretId id, secret_id_of(request));
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  const std::string text = fields.need_line(operation.takes, kSmallBody);
  const auto input = operation.takes == "plaintext" ? from_base64(text) : text;
  if (!input) fields.fail(operation.takes, "must be base64");
  EZ_TRY(fields.done());
  return with_secrets(context, answer, [id, bytes = *input](Secrets& store) -> Result<Value> {
    EZ_ASSIGN(const secrets::TransitKey* key, store.transit_key(id));
    EZ_ASSIGN(const std::string output, (key->*operation.run)(bytes));
    Value out;
    out.set(operation.gives, operation.gives == "plaintext" ? to_base64(output) : output);
    return out;
  });
}

}  // namespace

void SecretServices::start(engine::Engine& engine) const {
  store->start([&engine](Fence fence) {
    const auto lease = secrets_of_lease(engine, fence);
    return !lease.ok() && lease.error().code() == Code::LeaseStale;
  });
}

void SecretServices::stop() {
  stopping = true;
  calls.stop();
  store->stop();
}

Status with_secrets(Context& context, const DeferredPtr& answer, std::function<Result<Value>(Secrets&)> work,
                    int status) {
  SecretServices* services = context.services.secrets;
  if (services == nullptr) return Error(Code::WrongState, "secrets need a server that runs", "Run `ez up`.");
  const bool taken = services->calls.post([services, answer, task = std::move(work), status] {
    if (services->stopping) return;
    answer->result(status, task(*services->store));
  });
  return taken ? Status() : overloaded("too many requests wait for secrets");
}

void add_secret_routes(Router& router, Context& context) {
  const EndpointSpec endpoints[] = {
      {Method::kGet, "/v1/secrets", Permission::kSecretList, "List secrets", list_secrets},
      {Method::kGet, "/v1/secrets/{name}", Permission::kSecretList, "Show a secret without its value",
       show_secret},
      {Method::kPost, "/v1/secrets/{name}", Permission::kSecretWrite, "Set a secret", write_secret<false>,
       kSecretBody},
      {Method::kPost, "/v1/secrets/{name}/rotate", Permission::kSecretWrite, "Replace the value of a secret",
       write_secret<true>, kSecretBody},
      {Method::kDelete, "/v1/secrets/{name}", Permission::kSecretWrite, "Remove a secret", remove_secret},
      {Method::kPost, "/v1/secret-store/rekey", Permission::kAdminWrite, "Seal all secrets with a new key",
       rekey_secrets},
      {Method::kPost, "/v1/work/secrets", Permission::kAgentWork, "Get the secrets of an attempt",
       deliver_secrets},
      {Method::kGet, "/v1/work/fingerprints", Permission::kAgentWork, "Get the fingerprints of secrets",
       list_fingerprints},
      {Method::kPost, "/v1/transit/{name}/encrypt", Permission::kSecretWrite, "Encrypt with a key of Vault",
       use_transit<kTransitEncrypt>},
      {Method::kPost, "/v1/transit/{name}/decrypt", Permission::kSecretRead, "Decrypt with a key of Vault",
       use_transit<kTransitDecrypt>},
      {Method::kPost, "/v1/transit/{name}/rewrap", Permission::kSecretWrite, "Rewrap with a key of Vault",
       use_transit<kTransitRewrap>},
      {Method::kPost, "/v1/transit/{name}/sign", Permission::kSecretWrite, "Sign with a key of Vault",
       use_transit<kTransitSign>}};
  add_endpoints(router, context, endpoints);
}

}  // namespace ez::api
