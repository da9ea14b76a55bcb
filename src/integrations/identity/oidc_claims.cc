#include "identity/oidc_claims.h"

#include <algorithm>

#include "base/ascii.h"
#include "identity/issuers.h"

namespace ez::identity {
namespace {

constexpr std::size_t kMaxClaimBytes = 255;

// Empty unless it is one short line.
std::string claim_line(const Value& claims, std::string_view name) {
  const std::string_view text = claims.string_or(name, "");
  const auto is_control = [](unsigned char c) { return c < 0x20 || c == 0x7f; };
  if (text.size() > kMaxClaimBytes || std::any_of(text.begin(), text.end(), is_control)) return "";
  return std::string(text);
}

// At least one claim has to say so, and none may contradict it.
bool is_verified(const std::string& email, const Value& id_token, const Value& user_info) {
  std::vector<const Value*> verdicts;
  // What is said of one address says nothing of another.
  const std::string_view signed_email = id_token.string_or("email", "");
  if (lower(signed_email) == lower(email)) {
    verdicts.push_back(id_token.find("email_verified"));
    verdicts.push_back(id_token.find("xms_edov"));  // Entra ID: the owner of its domain is verified
  }
  if (lower(user_info.string_or("email", signed_email)) == lower(email))
    verdicts.push_back(user_info.find("email_verified"));
  std::erase_if(verdicts, [](const Value* verdict) { return verdict == nullptr || verdict->is_null(); });
  return !verdicts.empty() && std::ranges::all_of(verdicts, [](const Value* verdict) {
    return *verdict == Value(true) || *verdict == Value("true");  // Cognito sends a string
  });
}

// Anybody can register a Google account with a work address, and keeps it after leaving the company.
bool google_hosts(const std::string& email, const Value& claims) {
  const std::string address = lower(email);
  return !claim_line(claims, "hd").empty() || address.ends_with("@gmail.com") ||
         address.ends_with("@googlemail.com");
}

std::string verified_email(const ProviderSettings& provider, const Value& id_token, const Value& user_info) {
  for (const Value* claims : {&user_info, &id_token}) {
    std::string email = claim_line(*claims, "email");
    if (provider.type == ProviderType::kGoogle && !google_hosts(email, *claims)) continue;
    if (!email.empty() && is_verified(email, id_token, user_info)) return email;
  }
  return "";
}

}  // namespace

std::vector<std::string> claim_texts(const Value& claims, std::string_view name) {
  const Value* claim = claims.find(name);
  if (claim == nullptr) {
    const std::size_t dot = name.find('.');
    const Value* inner = claims.find(name.substr(0, dot));
    if (inner == nullptr) return {};
    return claim_texts(*inner, name.substr(dot + 1));
  }
  if (claim->is_string()) return {claim->as_string()};
  std::vector<std::string> texts;
  if (!claim->is_list()) return texts;
  for (const Value& item : claim->as_list()) {
    if (item.is_string()) texts.push_back(item.as_string());
  }
  return texts;
}

bool claim_has(const Value& claims, std::string_view name, std::string_view text) {
  const std::vector<std::string> texts = claim_texts(claims, name);
  return std::find(texts.begin(), texts.end(), text) != texts.end();
}

Result<Profile> profile_of(const ProviderSettings& provider, const Value& id_token, const Value& user_info) {
  Profile profile;
  profile.provider = provider.name;
  profile.issuer = is_multi_tenant(provider.issuer) ? claim_line(id_token, "iss") : provider.issuer;
  profile.subject = claim_line(id_token, "sub");
  if (profile.subject.empty()) return Error(Code::SignInFailed, provider.name + " names nobody (sub)");
  profile.name = claim_line(user_info.find("name") != nullptr ? user_info : id_token, "name");
  profile.email = verified_email(provider, id_token, user_info);
  return profile;
}

std::int64_t second_factor_time(const ProviderSettings& provider, const Value& claims, std::int64_t now_ms) {
  const auto says = [&](std::string_view name, const std::vector<std::string>& wanted) {
    return std::any_of(wanted.begin(), wanted.end(),
                       [&](const std::string& text) { return claim_has(claims, name, text); });
  };
  if (!says("acr", provider.mfa_acr) && !says("amr", provider.mfa_amr)) return 0;
  return std::clamp<std::int64_t>(claims.int_or("auth_time", 0), 0, now_ms / 1000) * 1000;
}

}  // namespace ez::identity
