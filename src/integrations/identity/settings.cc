#include "identity/settings.h"

#include <algorithm>

#include "base/ascii.h"
#include "http/gate.h"
#include "identity/issuers.h"

namespace ez::identity {
namespace {

ProviderType read_provider_type(security::Section& section, const std::string& issuer) {
  const bool is_entra = issuer.starts_with("https://login.microsoftonline.") || is_multi_tenant(issuer);
  const bool is_google = same_issuer(issuer, "https://accounts.google.com");
  const std::string type = section.text("type").value_or(is_entra ? "entra" : is_google ? "google" : "oidc");
  if (type == "entra") return ProviderType::kEntra;
  if (type == "google") return ProviderType::kGoogle;
  if (type != "oidc") section.fail("type", "it is entra, google, or oidc for every other provider");
  return ProviderType::kStandard;
}

std::string read_rule_issuer(security::Section& section, const std::string& issuer) {
  const std::string tenant = lower(section.text("tenant").value_or(""));
  if (!is_multi_tenant(issuer)) {
    if (!tenant.empty()) section.fail("tenant", "it needs an issuer that ends in /organizations/v2.0");
    return "";
  }
  if (!is_tenant_id(tenant)) {
    section.fail("tenant",
                 "anybody can create a tenant, so each rule of a multi-tenant issuer needs `tenant` with a "
                 "directory ID (a GUID); for a single tenant, use the issuer " +
                     issuer_of_tenant(issuer, "TENANT_ID"));
  }
  return issuer_of_tenant(issuer, tenant);
}

RoleRule read_role_rule(security::Section& section, const std::string& issuer,
                        const security::Authorizer& authorizer) {
  RoleRule rule;
  rule.group = section.text("group").value_or("");
  rule.email = section.text("email").value_or("");
  rule.issuer = read_rule_issuer(section, issuer);
  rule.roles = section.texts("roles");
  if (rule.group.empty() && rule.email.empty())
    section.fail("", "a rule needs `group` or `email`; `group: \"*\"` is everybody");
  if (rule.roles.empty()) section.fail("roles", "a rule gives at least one role");
  if (const Status known = check_roles(rule.roles, authorizer); !known.ok())
    section.fail("roles", known.error().message());
  return rule;
}

ProviderSettings read_provider(const std::string& name, security::Section& section,
                               const security::Authorizer& authorizer) {
  ProviderSettings provider;
  provider.name = name;
  if (const Status named = check_name(name); !named.ok()) section.fail("", named.error().message());
  provider.title = section.text("title").value_or(name);
  provider.issuer = section.need_text("issuer");
  if (!is_protected_url(provider.issuer)) section.fail("issuer", "it has to begin with https://");
  provider.type = read_provider_type(section, provider.issuer);
  provider.client_id = section.need_text("client_id");
  if (const auto path = section.path("client_secret_file")) {
    provider.client_secret = Credential::in_file(*path);
    if (const auto secret = provider.client_secret.read(); !secret.ok())
      section.fail("client_secret_file", secret.error().message());
  }
  provider.scopes = section.texts("scopes");
  if (provider.scopes.empty()) provider.scopes = {"email", "profile"};
  std::erase(provider.scopes, "openid");
  provider.scopes.emplace_back("openid");
  provider.groups_claim = section.text("groups_claim").value_or("groups");
  provider.clock_skew_ms = section.duration_ms("clock_skew").value_or(provider.clock_skew_ms);
  for (security::Section& rule : section.list("rules"))
    provider.rules.push_back(read_role_rule(rule, provider.issuer, authorizer));
  if (provider.rules.empty()) section.fail("rules", "without a rule nobody of this provider can sign in");
  security::Section mfa = section.map("mfa");
  provider.mfa_acr = mfa.texts("acr");
  provider.mfa_amr = mfa.texts("amr");
  return provider;
}

}  // namespace

bool RoleRule::matches(const Profile& profile) const {
  if (!issuer.empty() && issuer != profile.issuer) return false;
  if (!group.empty() && group != "*" && std::count(profile.groups.begin(), profile.groups.end(), group) == 0)
    return false;
  if (email.empty()) return true;
  if (!email.starts_with("*@")) return http::same_name(email, profile.email);
  const std::size_t at = profile.email.rfind('@');
  return at != std::string::npos && http::same_name(email.substr(1), profile.email.substr(at));
}

bool ProviderSettings::trusts(std::string_view claimed) const {
  if (!is_multi_tenant(issuer)) return same_issuer(issuer, claimed);
  return std::ranges::any_of(rules, [&](const RoleRule& rule) { return rule.issuer == claimed; });
}

const ProviderSettings* Settings::provider(std::string_view name) const {
  for (const ProviderSettings& one : providers) {
    if (one.name == name) return &one;
  }
  return nullptr;
}

std::vector<std::string> Settings::roles_of(const Account& account) const {
  std::vector<std::string> roles = account.roles;
  if (const ProviderSettings* from = provider(account.profile.provider)) {
    for (const RoleRule& rule : from->rules) {
      if (rule.matches(account.profile)) roles.insert(roles.end(), rule.roles.begin(), rule.roles.end());
    }
  }
  std::sort(roles.begin(), roles.end());
  roles.erase(std::unique(roles.begin(), roles.end()), roles.end());
  return roles;
}

bool Settings::admits(const Account& account) const {
  if (account.disabled) return false;
  if (account.is_local()) return true;
  const ProviderSettings* from = provider(account.profile.provider);
  return from != nullptr && from->trusts(account.profile.issuer);
}

Result<Settings> read_settings(const security::SecurityFile& file, const security::Authorizer& authorizer) {
  security::Section section = file.section("signin");
  Settings settings;
  settings.session_ms = section.duration_ms("session").value_or(settings.session_ms);
  settings.refresh_ms = section.duration_ms("refresh").value_or(settings.refresh_ms);
  settings.client_documents = section.flag("client_documents").value_or(settings.client_documents);
  for (auto& [name, provider] : section.named("providers"))
    settings.providers.push_back(read_provider(name, provider, authorizer));
  EZ_TRY(section.done());
  return settings;
}

Status check_name(const std::string& name) {
  if (!name.empty() && name.size() <= 63 && name.find_first_of("._-") != 0 &&
      name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789._-") == std::string::npos)
    return {};
  return Error(Code::InvalidArgument,
               "'" + name + "' is no name: up to 63 of a-z and 0-9, and . _ - after the first");
}

Status check_roles(const std::vector<std::string>& roles, const security::Authorizer& authorizer) {
  for (const std::string& text : roles) {
    const auto grant = security::parse_grant(text);
    if (!grant || !authorizer.knows_role(grant->role) || grant->role == security::Role::kTask) {
      return Error(Code::InvalidArgument, "'" + text + "' is no role that an account can have",
                   "Write ROLE or ROLE@NAMESPACE: admin, maintainer, operator, viewer, auditor, agent, or a "
                   "role of security.yaml.");
    }
  }
  return {};
}

bool is_protected_url(std::string_view url) {
  constexpr std::string_view kPlain = "http://";
  if (!url.starts_with(kPlain)) return url.starts_with("https://");
  url.remove_prefix(kPlain.size());
  return http::is_loopback_name(http::host_of(url.substr(0, url.find_first_of("/?#"))));
}

}  // namespace ez::identity
