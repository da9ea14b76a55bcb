// /v1/accounts and /v1/keys: people, services and their API keys, for administrators.
#include "api/identity_call.h"
#include "api/revocations.h"

namespace ez::api {
namespace {

constexpr std::int64_t kKeyDaySeconds = 86'400;

std::vector<std::string> read_names(Fields& fields, std::string_view key) {
  return fields.lines(key, 100, 128);
}

Value whole_list(Value::List items) {
  return Value::Map{{"items", std::move(items)}, {"next_cursor", nullptr}};
}

std::string_view account_state(const identity::Account& account, const identity::Settings& settings) {
  if (!settings.admits(account)) return "disabled";
  return account.invitation_hash.empty() ? "active" : "invited";
}

Value invited_view(const IdentityCall& call, const identity::Invited& invited) {
  Value view = account_view(invited.account, call.identity.realm.settings);
  if (invited.invitation.empty()) return view;
  view.set("invitation", invited.invitation);
  if (!call.public_url.empty()) view.set("link", call.public_url + "/#invitation=" + invited.invitation);
  return view;
}

Value api_key_view(const IdentityCall& call, const identity::ApiKey& key) {
  Value view(Value::Map{{"id", key.id},
                        {"account", key.account},
                        {"label", key.label},
                        {"scopes", identity::text_list(key.scopes)},
                        {"created_at", format_time(key.created_ms)},
                        {"expires_at", format_time(key.expires_ms)},
                        {"state", "active"}});
  if (!key.replaced_by.empty()) {
    view.set("replaced_by", key.replaced_by);
    view.set("state", "replaced");
  }
  if (key.expires_ms <= call.identity.realm.clock.now_ms()) view.set("state", "expired");
  return view;
}

Result<Value> issued_key_answer(IdentityCall& call, const Result<identity::IssuedKey>& issued) {
  if (!issued.ok()) return issued.error();
  call.status = 201;
  Value view = api_key_view(call, issued->key);
  view.set("key", issued->token);
  return view;
}

// {"ended": …} with what came from the account or key that the change ends, or {}.
Result<Value> ending_answer(IdentityCall& call, const std::function<Result<identity::Withdrawn>()>& change) {
  call.ends_access = true;
  EZ_ASSIGN(Value ended, call.revocations.after(call.caller, change));
  return ended.is_null() ? Value(Value::Map{}) : Value(Value::Map{{"ended", std::move(ended)}});
}

Result<Value> list_accounts(IdentityCall& call) {
  return call.identity.realm.store.read([&](const identity::Records& records) {
    Value::List items;
    for (const auto& [name, account] : records.accounts)
      items.push_back(account_view(account, call.identity.realm.settings));
    return whole_list(std::move(items));
  });
}

Result<Value> add_account(IdentityCall& call) {
  const std::string name = call.fields.need_line("name", kMaxAccountNameBytes);
  const std::string kind = call.fields.line("kind", 16);
  if (!kind.empty() && kind != "person" && kind != "service")
    call.fields.fail("kind", "must be person or service");
  const std::vector<std::string> roles = read_names(call.fields, "roles");
  const std::vector<std::string> logins = read_names(call.fields, "forge_logins");
  EZ_TRY(call.fields.done());
  EZ_ASSIGN(const auto invited,
            call.identity.accounts.add(call.caller, name, kind == "service", roles, logins));
  call.status = 201;
  return invited_view(call, invited);
}

Result<Value> set_account(IdentityCall& call) {
  identity::AccountUpdate wanted;
  if (!call.fields.any("roles").is_null()) wanted.roles = read_names(call.fields, "roles");
  if (!call.fields.any("forge_logins").is_null())
    wanted.forge_logins = read_names(call.fields, "forge_logins");
  if (!call.fields.any("disabled").is_null()) wanted.disabled = call.fields.flag("disabled", false);
  EZ_TRY(call.fields.done());
  Value view;
  const auto update = [&]() -> Result<identity::Withdrawn> {
    EZ_ASSIGN(const auto updated, call.identity.accounts.update(call.caller, call.parameter, wanted));
    view = account_view(updated.account, call.identity.realm.settings);
    return updated.ended;
  };
  EZ_ASSIGN(const Value ending, ending_answer(call, update));
  if (const Value* ended = ending.find("ended")) view.set("ended", *ended);
  return view;
}

Result<Value> reset_account(IdentityCall& call) {
  call.ends_access = true;
  EZ_TRY(call.fields.done());
  EZ_ASSIGN(const auto invited, call.identity.accounts.reset(call.caller, call.parameter));
  return invited_view(call, invited);
}

Result<Value> sign_account_out(IdentityCall& call) {
  call.ends_access = true;
  EZ_TRY(call.fields.done());
  return empty_answer(call.identity.accounts.sign_out(call.caller, call.parameter));
}

Result<Value> remove_account(IdentityCall& call) {
  return ending_answer(call, [&] { return call.identity.accounts.remove(call.caller, call.parameter); });
}

Result<Value> list_api_keys(IdentityCall& call) {
  return call.identity.realm.store.read([&](const identity::Records& records) {
    Value::List items;
    for (const auto& [id, key] : records.keys) {
      if (key.revoked) continue;
      items.push_back(api_key_view(call, key));
      const Status standing = identity::check_sources(call.identity.realm.settings, records, key.sources);
      if (!standing.ok()) items.back().set("suspended", standing.error().message());
    }
    return whole_list(std::move(items));
  });
}

Result<Value> create_api_key(IdentityCall& call) {
  identity::ApiKey wanted;
  wanted.account = call.fields.need_line("account", kMaxAccountNameBytes);
  wanted.label = call.fields.line("label", kMaxCredentialLabelBytes);
  wanted.scopes = read_names(call.fields, "scopes");
  const std::int64_t ttl_s = call.fields.number("ttl_s", 90 * kKeyDaySeconds, 1, 3650 * kKeyDaySeconds);
  EZ_TRY(call.fields.done());
  return issued_key_answer(call, call.identity.keys.create(call.caller, wanted, ttl_s * 1000));
}

Result<Value> rotate_api_key(IdentityCall& call) {
  call.ends_access = true;
  const std::int64_t overlap_s = call.fields.number("overlap_s", kKeyDaySeconds, 0, 90 * kKeyDaySeconds);
  EZ_TRY(call.fields.done());
  return issued_key_answer(call, call.identity.keys.rotate(call.caller, call.parameter, overlap_s * 1000));
}

Result<Value> revoke_api_key(IdentityCall& call) {
  return ending_answer(call, [&] { return call.identity.keys.revoke(call.caller, call.parameter); });
}

}  // namespace

Value account_view(const identity::Account& account, const identity::Settings& settings) {
  Value::List factors;
  if (!account.sealed_totp.empty()) factors.emplace_back("totp");
  if (!account.passkeys.empty()) factors.emplace_back("passkey");
  Value view(Value::Map{{"name", account.name},
                        {"principal", account.principal_id()},
                        {"kind", account.service ? "service" : "person"},
                        {"state", account_state(account, settings)},
                        {"roles", identity::text_list(account.roles)},
                        {"effective_roles", identity::text_list(settings.roles_of(account))},
                        {"second_factors", factors},
                        {"forge_logins", identity::text_list(account.forge_logins)},
                        {"created_at", format_time(account.created_ms)}});
  if (!account.is_local()) {
    view.set("provider", account.profile.provider);
    view.set("groups", identity::text_list(account.profile.groups));
  }
  return view;
}

void add_account_routes(Router& router, Context& context) {
  constexpr auto kLook = security::Permission::kIdentityRead;
  constexpr auto kManage = security::Permission::kIdentityWrite;
  const IdentityEndpoint endpoints[] = {
      {Method::kGet, "/v1/accounts", kLook, "List accounts", list_accounts},
      {Method::kPost, "/v1/accounts", kManage, "Add a person or a service", add_account},
      {Method::kPost, "/v1/accounts/{name}", kManage, "Set an account's roles, or disable it", set_account},
      {Method::kDelete, "/v1/accounts/{name}", kManage, "Remove an account", remove_account},
      {Method::kPost, "/v1/accounts/{name}/reset", kManage, "Invite a person anew", reset_account},
      {Method::kPost, "/v1/accounts/{name}/signout", kManage, "End a person's sessions", sign_account_out},
      {Method::kGet, "/v1/keys", kLook, "List API keys", list_api_keys},
      {Method::kPost, "/v1/keys", kManage, "Make an API key", create_api_key},
      {Method::kPost, "/v1/keys/{id}/rotate", kManage, "Replace an API key", rotate_api_key},
      {Method::kDelete, "/v1/keys/{id}", kManage, "Revoke an API key", revoke_api_key}};
  for (const IdentityEndpoint& endpoint : endpoints) add_identity_route(router, context, endpoint);
}

}  // namespace ez::api
