#include "identity/oidc_claims.h"

#include <algorithm>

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

Result<Profile> profile_of(const ProviderSettings& provider, const Value& claims) {
  Profile profile;
  profile.provider = provider.name;
  profile.issuer = provider.issuer;
  profile.subject = claim_line(claims, "sub");
  if (profile.subject.empty()) return Error(Code::SignInFailed, provider.name + " names nobody (sub)");
  profile.name = claim_line(claims, "name");
  if (claims.bool_or("email_verified", false)) profile.email = claim_line(claims, "email");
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
