// The section `signin` of security.yaml (docs/security/sign-in.md).
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/credential.h"
#include "identity/records.h"
#include "security/authorizer.h"
#include "security/security_file.h"

namespace ez::identity {

inline constexpr std::int64_t kHourMs = 3'600'000;
inline constexpr std::int64_t kDayMs = 24 * kHourMs;

// Who fits all that is given gets the roles.
struct RoleRule {
  std::string group;  // "*": everybody
  std::string email;  // an address, or "*@example.com"
  std::vector<std::string> roles;
  std::string issuer{};  // of the rule's tenant; empty unless the provider is multi-tenant

  [[nodiscard]] bool matches(const Profile& profile) const;
};

// Providers whose differences from the standard their metadata does not tell.
enum class ProviderType : std::uint8_t { kStandard, kEntra, kGoogle };

struct ProviderSettings {
  std::string name;
  std::string title;
  std::string issuer;
  ProviderType type = ProviderType::kStandard;
  std::string client_id;
  Credential client_secret;  // empty: a public client
  std::vector<std::string> scopes;
  std::string groups_claim;
  std::int64_t clock_skew_ms = 60'000;
  std::vector<RoleRule> rules;
  std::vector<std::string> mfa_acr;  // any of these, or of mfa_amr, says that a second factor was shown
  std::vector<std::string> mfa_amr;

  [[nodiscard]] bool tells_of_mfa() const { return !mfa_acr.empty() || !mfa_amr.empty(); }
  // Whether it is this provider's issuer, or that of a tenant which a rule names.
  [[nodiscard]] bool trusts(std::string_view claimed) const;
};

struct Settings {
  std::int64_t session_ms = 12 * kHourMs;
  std::int64_t refresh_ms = 30 * kDayMs;
  std::vector<ProviderSettings> providers;
  bool client_documents = true;  // an OAuth client may name itself by a URL, which the server reads

  [[nodiscard]] const ProviderSettings* provider(std::string_view name) const;
  // Its own, and those that the rules of its provider give.
  [[nodiscard]] std::vector<std::string> roles_of(const Account& account) const;
  // Not disabled, and its provider is still the one that vouched for it.
  [[nodiscard]] bool admits(const Account& account) const;
};

// Errors: SECURITY_CONFIG_INVALID.
[[nodiscard]] Result<Settings> read_settings(const security::SecurityFile& file,
                                             const security::Authorizer& authorizer);

// Errors: INVALID_ARGUMENT.
[[nodiscard]] Status check_name(const std::string& name);
[[nodiscard]] Status check_roles(const std::vector<std::string>& roles,
                                 const security::Authorizer& authorizer);
// https://, or http:// to this machine.
[[nodiscard]] bool is_protected_url(std::string_view url);

}  // namespace ez::identity
