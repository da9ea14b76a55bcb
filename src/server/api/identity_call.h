// What the endpoints of accounts, keys and signing in share. Their work blocks, so each is a plain function
// from a call to its answer, which runs on one of the background threads.
#pragma once

#include "api/context.h"
#include "base/fields.h"
#include "identity/identity.h"

namespace ez::api {

struct IdentityCall {
  identity::Identity& identity;
  identity::Caller caller;
  Fields fields;          // of the body
  std::string parameter;  // of the path, when it has one
  Deferred& answer;
  int status = 200;
  std::string resource;  // that the audit names when the call is refused
  Revocations& revocations;
  std::string public_url;      // for links; empty: the address that the caller used
  std::string called_url;      // a guess at that address, whose scheme a proxy may have changed
  std::string issuer;          // oauth.h
  bool ends_access = false;    // open requests are looked at again after the answer
  std::string_view refusal{};  // the endpoint's, unless its answer names another
};

enum class IdentityLane : std::uint8_t { kStore, kPasswords, kProviders, kClients };

struct IdentityEndpoint {
  Method method;
  std::string_view path;
  std::optional<security::Permission> permission;  // nothing: a way to sign in
  std::string_view summary;
  Result<Value> (*answer)(IdentityCall&);
  IdentityLane lane = IdentityLane::kStore;
  std::string_view refusal{};  // the action under which the audit hears of a failure
};
void add_identity_route(Router& router, Context& context, const IdentityEndpoint& endpoint);

inline constexpr std::size_t kMaxAccountNameBytes = 320;
inline constexpr std::size_t kMaxPasswordBytes = 1024;
inline constexpr std::size_t kMaxCodeBytes = 64;
inline constexpr std::size_t kMaxTicketBytes = 16 * 1024;
inline constexpr std::size_t kMaxCredentialLabelBytes = 100;

[[nodiscard]] identity::PasskeyAnswer read_passkey_answer(Fields& fields);
[[nodiscard]] Value account_view(const identity::Account& account, const identity::Settings& settings);
// `{}` when it has succeeded.
[[nodiscard]] Result<Value> empty_answer(const Status& status);

void add_account_routes(Router& router, Context& context);
void add_sign_in_routes(Router& router, Context& context);
void add_own_account_routes(Router& router, Context& context);

}  // namespace ez::api
