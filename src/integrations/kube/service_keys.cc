#include "kube/service_keys.h"

#include <algorithm>

#include "base/base64.h"
#include "base/fields.h"
#include "base/json.h"
#include "base/rfc3339.h"
#include "config/text.h"
#include "telemetry/log.h"

namespace ez::kube {
namespace {

bool has_same_items(std::span<const Value> one, const Value::List& other) {
  return std::is_permutation(one.begin(), one.end(), other.begin(), other.end());
}

Status keep_service_account(const ServiceKey& wanted, const Value& accounts, const CallServer& call_server) {
  for (const Value& account : items_at(accounts, "items")) {
    if (text_at(account, "name") != wanted.account) continue;
    if (text_at(account, "kind") != "service") return Error(Code::WrongState, "a person has that name");
    if (!has_same_items(items_at(account, "roles"), wanted.roles))
      EZ_TRY(call_server("/v1/accounts/" + wanted.account, Value::Map{{"roles", wanted.roles}}));
    return {};
  }
  EZ_TRY(call_server("/v1/accounts",
                     Value::Map{{"name", wanted.account}, {"kind", "service"}, {"roles", wanted.roles}}));
  return {};
}

bool is_fresh_key(const std::string& token, const ServiceKey& wanted, const Value& keys) {
  return std::ranges::any_of(items_at(keys, "items"), [&](const Value& key) {
    const std::int64_t made_ms = parse_rfc3339(text_at(key, "created_at")).value_or(0);
    const std::int64_t life_ms = parse_rfc3339(text_at(key, "expires_at")).value_or(0) - made_ms;
    return token.starts_with(text_at(key, "id") + "_") && text_at(key, "account") == wanted.account &&
           text_at(key, "state") == "active" && has_same_items(items_at(key, "scopes"), wanted.scopes) &&
           system_clock().now_ms() < made_ms + std::min(life_ms, wanted.ttl_s * 1000) / 3;
  });
}

Status keep_key_secret(const ServiceKey& wanted, const std::string& authority, Client& client,
                       const CallServer& call_server) {
  const std::string path = kSecret.path(wanted.name_space, wanted.secret);
  EZ_ASSIGN(const Value secret, client.get(path));
  // After the Secret, so that the list has a key that another keeper has just put there.
  EZ_ASSIGN(const Value keys, call_server("/v1/keys", {}));
  Value patch;
  if (at(secret, "data").string_or("ca.pem", "") != to_base64(authority))
    patch.set("data", Value::Map{{"ca.pem", to_base64(authority)}});
  const bool fresh = is_fresh_key(from_base64(text_at(secret, "data.EZ_TOKEN")).value_or(""), wanted, keys);
  if (fresh && patch.is_null()) return {};
  set_at(patch, "metadata.resourceVersion", at(secret, "metadata.resourceVersion"));
  if (!fresh) {
    // A Secret that cannot be written must not cost a key at every try.
    set_at(patch, "data.EZ_TOKEN", to_base64("trial"));
    EZ_TRY(client.merge(path + "?dryRun=All", patch));
    const Value request = Value::Map{{"account", wanted.account},
                                     {"label", "Secret " + wanted.secret},
                                     {"scopes", wanted.scopes},
                                     {"ttl_s", wanted.ttl_s}};
    EZ_ASSIGN(const Value issued, call_server("/v1/keys", request));
    set_at(patch, "data.EZ_TOKEN", to_base64(text_at(issued, "key")));
  }
  EZ_TRY(client.merge(path, patch));
  EZ_LOG(kInfo, "operator", "a Secret is renewed", {"name", key_of(secret)}, {"account", wanted.account});
  return {};
}

}  // namespace

Result<std::vector<ServiceKey>> parse_service_keys(std::string_view json) {
  EZ_ASSIGN(const Value given, parse_json(json));
  if (!given.is_list()) return Error(Code::RequestInvalid, "must be a list");
  std::vector<ServiceKey> all;
  for (const Value& item : given.as_list()) {
    Fields fields(item, "[" + std::to_string(all.size()) + "]");
    const auto name = [&fields](const char* field) {
      std::string text = fields.need_line(field, 63);
      if (!is_dns_label(text)) fields.fail(field, "must be small letters, digits and -");
      return text;
    };
    ServiceKey key{name("account"),          name("namespace"),         name("secret"),
                   fields.list("roles", 64), fields.list("scopes", 64), 0};
    key.ttl_s = config::parse_duration_ms(fields.need_line("ttl", 32)).value_or(0) / 1000;
    if (key.ttl_s < 1) fields.fail("ttl", "must be a duration such as 90d");
    for (const ServiceKey& earlier : all) {
      if (earlier.account == key.account ||
          (earlier.name_space == key.name_space && earlier.secret == key.secret))
        fields.fail("account", "an earlier key has the same account or Secret");
    }
    EZ_TRY(fields.done());
    all.push_back(std::move(key));
  }
  return all;
}

Status keep_service_keys(const std::vector<ServiceKey>& wanted, const std::string& authority, Client& client,
                         const CallServer& call_server) {
  EZ_ASSIGN(const Value accounts, call_server("/v1/accounts", {}));
  Status all;
  for (const ServiceKey& key : wanted) {
    Status kept = keep_service_account(key, accounts, call_server);
    if (kept.ok()) kept = keep_key_secret(key, authority, client, call_server);
    if (!kept.ok()) all = kept.error().in(key.account);
  }
  return all;
}

}  // namespace ez::kube
