// The keys of encryption at rest.
#include "api/context.h"
#include "security/crypto/keyring.h"

namespace ez::api {
namespace {

Value encryption_view(const security::Keyring* ring) {
  Value::List keys;
  if (ring != nullptr) {
    for (const auto& key : ring->versions())
      keys.emplace_back(
          Value::Map{{"number", std::int64_t{key.number}}, {"created_at", format_time(key.created_ms)}});
  }
  return Value::Map{{"enabled", ring != nullptr}, {"keys", std::move(keys)}};
}

Status show_encryption(Context& context, Request&, const DeferredPtr& answer) {
  answer->json(200, encryption_view(context.services.data_keys));
  return {};
}

Status rotate_data_key(Context& context, Request&, const DeferredPtr& answer) {
  security::Keyring* ring = context.services.data_keys;
  if (ring == nullptr) {
    return Error(Code::WrongState, "this server does not encrypt its data",
                 "Write `encryption: {at_rest: true}` into security.yaml and start it again.");
  }
  EZ_TRY(answer->record("key.rotate", "key/data"));
  transfer(context, answer, [answer, ring] {
    const auto rotated = ring->rotate();
    if (!rotated.ok()) return answer->problem(rotated.error());
    answer->json(200, encryption_view(ring));
  });
  return {};
}

}  // namespace

void add_encryption_routes(Router& router, Context& context) {
  using security::Permission;
  add_route(router, context,
            {Method::kGet, "/v1/encryption", Permission::kAdminRead, "Show the keys of encryption at rest",
             show_encryption});
  add_route(router, context,
            {Method::kPost, "/v1/encryption/rotate", Permission::kAdminWrite,
             "Encrypt with a new key from now on", rotate_data_key});
}

}  // namespace ez::api
