#include "api/oauth.h"

#include <algorithm>
#include <map>

#include "http/limiter.h"
#include "identity/identity.h"
#include "security/calling_agent.h"
#include "teamwork/teamwork.h"

namespace ez::api {
namespace {

using identity::oauth_parameter;

constexpr const char* kOauthScope = "mcp";
constexpr const char* kResourceMetadataPath = "/.well-known/oauth-protected-resource";
constexpr std::uint64_t kOauthBody = 16 * 1024;
constexpr std::int64_t kWaitingFormsOfAddress = 12;

Value oauth_grant_types() { return identity::text_list({"authorization_code", "refresh_token"}); }

Value resource_metadata(const Context&, const std::string& issuer) {
  return Value::Map{{"resource", issuer + std::string(security::kMcpPath)},
                    {"resource_name", "Ez Aigent"},
                    {"authorization_servers", identity::text_list({issuer})},
                    {"scopes_supported", identity::text_list({kOauthScope})},
                    {"bearer_methods_supported", identity::text_list({"header"})}};
}

Value issuer_metadata(const Context& context, const std::string& issuer) {
  return Value::Map{
      {"issuer", issuer},
      {"authorization_endpoint", issuer + "/oauth/authorize"},
      {"token_endpoint", issuer + "/oauth/token"},
      {"registration_endpoint", issuer + "/oauth/register"},
      {"revocation_endpoint", issuer + "/oauth/revoke"},
      {"scopes_supported", identity::text_list({kOauthScope})},
      {"response_types_supported", identity::text_list({"code"})},
      {"response_modes_supported", identity::text_list({"query"})},
      {"grant_types_supported", oauth_grant_types()},
      {"code_challenge_methods_supported", identity::text_list({"S256"})},
      {"token_endpoint_auth_methods_supported", identity::text_list({"none"})},
      {"revocation_endpoint_auth_methods_supported", identity::text_list({"none"})},
      {"authorization_response_iss_parameter_supported", true},
      {"client_id_metadata_document_supported", context.services.identity->realm.settings.client_documents}};
}

// The only form that clients look for below a path prefix. They insist on these members; no ID token is
// issued.
Value openid_metadata(const Context& context, const std::string& issuer) {
  Value metadata = issuer_metadata(context, issuer);
  metadata.set("jwks_uri", issuer + "/oauth/keys");
  metadata.set("subject_types_supported", identity::text_list({"public"}));
  metadata.set("id_token_signing_alg_values_supported", Value::List{});
  return metadata;
}

Value no_signing_keys(const Context&, const std::string&) { return Value::Map{{"keys", Value::List{}}}; }

// RFC 6749 section 5.2, which also limits the characters.
void refuse_oauth(Deferred& answer, std::string_view error, std::string why, int status = 400) {
  std::ranges::replace_if(
      why, [](char c) { return c < ' ' || c > '~' || c == '"' || c == '\\'; }, '?');
  answer.json(status, Value(Value::Map{{"error", error}, {"error_description", std::move(why)}}));
}

// Clients keep their tokens after this one.
void refuse_oauth_for_now(Deferred& answer, const Error& error) {
  answer.responder().header("Retry-After", "1");
  refuse_oauth(answer, "temporarily_unavailable", error.message(), 503);
}

void register_oauth_client(const Request& request, const DeferredPtr& answer) {
  const auto metadata = request.json_object();
  if (!metadata.ok()) return refuse_oauth(*answer, "invalid_client_metadata", metadata.error().message());
  const auto client = identity::register_client(*metadata);
  if (!client.ok()) {
    const std::string& why = client.error().message();
    return refuse_oauth(
        *answer, why.starts_with("redirect_uris") ? "invalid_redirect_uri" : "invalid_client_metadata", why);
  }
  answer->json(201, Value(Value::Map{{"client_id", client->id},
                                     {"client_name", client->name},
                                     {"redirect_uris", identity::text_list(client->redirect_uris)},
                                     {"grant_types", oauth_grant_types()},
                                     {"response_types", identity::text_list({"code"})},
                                     {"token_endpoint_auth_method", "none"},
                                     {"scope", kOauthScope}}));
}

struct OauthForm {
  http::Query fields;
  identity::Caller caller;
  std::string issuer;
};

void issue_oauth_tokens(Context& context, const OauthForm& form, Deferred& answer) {
  const std::string grant = oauth_parameter(form.fields, "grant_type");
  const bool refreshes = grant == "refresh_token";
  if (!grant.empty() && !refreshes && grant != "authorization_code")
    return refuse_oauth(answer, "unsupported_grant_type", "use authorization_code or refresh_token");
  for (const char* name : {"grant_type", "client_id", refreshes ? "refresh_token" : "code"}) {
    if (oauth_parameter(form.fields, name).empty())
      return refuse_oauth(answer, "invalid_request", std::string(name) + " is missing from the form");
  }
  if (const Status ours = identity::check_resource(form.fields, form.issuer); !ours.ok())
    return refuse_oauth(answer, "invalid_target", ours.error().message());
  identity::Identity& served = *context.services.identity;
  const auto tokens = refreshes ? served.refresh(form.caller, oauth_parameter(form.fields, "refresh_token"),
                                                 oauth_parameter(form.fields, "client_id"))
                                : served.consents.redeem(form.caller, form.fields);
  if (!tokens.ok()) {
    served.realm.record_refusal(form.caller, refreshes ? "signin.refresh" : "signin.oauth", "/oauth/token",
                                tokens.error());
    if (tokens.error().code() != Code::SignInFailed) return refuse_oauth_for_now(answer, tokens.error());
    return refuse_oauth(answer, "invalid_grant", tokens.error().message());
  }
  Value view = Value::Map{{"access_token", tokens->token},
                          {"token_type", "Bearer"},
                          {"expires_in", tokens->lifetime_ms / 1000},
                          {"scope", kOauthScope}};
  if (!tokens->refresh_token.empty()) view.set("refresh_token", tokens->refresh_token);
  answer.json(200, view);
}

void revoke_oauth_token(Context& context, const OauthForm& form, Deferred& answer) {
  const std::string token = oauth_parameter(form.fields, "token");
  if (token.empty()) return refuse_oauth(answer, "invalid_request", "token is missing from the form");
  const Status ended = context.services.identity->consents.revoke(form.caller, token);
  if (!ended.ok()) return refuse_oauth_for_now(answer, ended.error());
  answer.json(200, Value(Value::Map{}));
}

using OauthEndpoint = std::function<void(const Request&, const DeferredPtr&)>;

OauthEndpoint form_endpoint(Context& context, void (*work)(Context&, const OauthForm&, Deferred&)) {
  const http::CallerLimits share{.connections_per_address = kWaitingFormsOfAddress, .exempt = {}};
  const auto places = std::make_shared<http::Limiter>(share, context.services.clock);
  return [&context, work, places](const Request& request, const DeferredPtr& answer) {
    const auto fields = http::Query::parse(request.body);
    if (!fields.ok()) return refuse_oauth(*answer, "invalid_request", fields.error().message());
    const OauthForm form{
        *fields, {.address = request.peer_address, .request_id = request.id}, issuer_of(context, request)};
    const auto task = [&context, work, places, form, answer] {
      places->disconnect(form.caller.address);
      work(context, form, *answer);
    };
    if (places->connect(form.caller.address)) {
      if (context.oauth_calls->post(task)) return;
      places->disconnect(form.caller.address);
    }
    refuse_oauth_for_now(*answer, Error(Code::Overloaded, "too many sign-ins are waiting"));
  };
}

void add_oauth_route(Router& router, Context& context, Method method, std::string path,
                     const OauthEndpoint& endpoint) {
  Route route;
  route.method = method;
  route.pattern = std::move(path);
  route.guarded = true;
  route.summary = "OAuth for MCP clients";
  route.body_limit = kOauthBody;
  route.handler = handler(context, [endpoint](Request& request, const DeferredPtr& answer) {
    endpoint(request, answer);
    return Status();
  });
  router.add(std::move(route));
}

}  // namespace

std::string issuer_of(const Context& context, const Request& request) {
  const teamwork::Teamwork* const team = context.services.teamwork;
  if (team == nullptr) return "";
  const teamwork::PublicAddress& address = team->address();
  if (!address.url.empty()) return address.url.substr(0, address.url.find_last_not_of('/') + 1);
  const bool secure = address.tls || request.headers.find("x-forwarded-proto") == "https";
  return std::string(secure ? "https://" : "http://").append(request.headers.find("host").value_or(""));
}

std::string oauth_challenge(const Context& context, const Request& request) {
  return "Bearer resource_metadata=\"" + issuer_of(context, request) + kResourceMetadataPath +
         std::string(security::kMcpPath) + "\", scope=\"" + kOauthScope + "\"" +
         (request.headers.find("authorization") ? ", error=\"invalid_token\"" : "");
}

void add_oauth_routes(Router& router, Context& context) {
  const std::string prefix = http::path_prefix_of(context.services.teamwork->address().url);
  const std::string of_issuer = "/.well-known/oauth-authorization-server";
  const std::string endpoint(security::kMcpPath);
  // RFC 8414 and RFC 9728 put the prefix after the well-known name. Without a prefix, the map drops the
  // repeats.
  const std::map<std::string, Value (*)(const Context&, const std::string&)> documents{
      {kResourceMetadataPath, resource_metadata},
      {kResourceMetadataPath + endpoint, resource_metadata},
      {kResourceMetadataPath + prefix + endpoint, resource_metadata},
      {of_issuer, issuer_metadata},
      {of_issuer + prefix, issuer_metadata},
      {"/.well-known/openid-configuration", openid_metadata},
      {"/oauth/keys", no_signing_keys}};
  for (const auto& document : documents) {
    add_oauth_route(router, context, Method::kGet, document.first,
                    [&context, make = document.second](const Request& request, const DeferredPtr& answer) {
                      answer->json(200, make(context, issuer_of(context, request)));
                    });
  }
  add_oauth_route(router, context, Method::kPost, "/oauth/register", register_oauth_client);
  add_oauth_route(router, context, Method::kPost, "/oauth/token", form_endpoint(context, issue_oauth_tokens));
  add_oauth_route(router, context, Method::kPost, "/oauth/revoke",
                  form_endpoint(context, revoke_oauth_token));
}

}  // namespace ez::api
