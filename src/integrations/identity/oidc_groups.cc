#include "identity/oidc_groups.h"

#include <algorithm>

#include "base/base64.h"
#include "base/json.h"

namespace ez::identity {
namespace {

constexpr std::size_t kMaxGroups = 1'000;

// Null when it is absent. A path that leads into something other than a map gives false, which is no group.
Value group_claim(const Value& claims, std::string_view name) {
  if (const Value* claim = claims.find(name)) return *claim;
  const std::size_t dot = name.find('.');
  const Value* inner = claims.find(name.substr(0, dot));
  if (inner == nullptr || inner->is_null()) return {};
  return inner->is_map() ? group_claim(*inner, name.substr(dot + 1)) : Value(false);
}

// Whether the claims say that this one was left out. `hasgroups` and `groups:src1` are Entra ID's.
bool refers_elsewhere(const Value& claims, std::string_view name) {
  const Value* names = claims.find("_claim_names");
  if (names != nullptr && names->is_map()) {
    if (names->find(name) != nullptr || names->find(name.substr(0, name.find('.'))) != nullptr) return true;
  } else if (!group_claim(claims, "_claim_names").is_null() ||
             !group_claim(claims, "_claim_sources").is_null()) {
    return true;  // it does not say which
  }
  const Value has = group_claim(claims, "hasgroups");
  return name == "groups" && (claims.find("groups:src1") != nullptr ||
                              !(has.is_null() || has == Value(false) || has == Value("false")));
}

// Null unless it is a JSON Web Token.
Value unverified_claims(std::string_view token) {
  const std::size_t first = token.find('.'), last = token.rfind('.');
  if (first == last) return {};
  const auto claims = parse_json(from_base64url(token.substr(first + 1, last - first - 1)).value_or(""));
  return claims.ok() ? *claims : Value();
}

Error groups_unknown(const ProviderSettings& provider, const std::string& why, std::string way_out) {
  return Error(Code::SignInFailed,
               "your groups are not known, and a rule may deny by group: " + provider.name + " " + why,
               std::move(way_out));
}

}  // namespace

Result<std::vector<std::string>> groups_of(const ProviderSettings& provider, const GroupEvidence& evidence) {
  std::string name = provider.groups_claim;
  if (name == "groups" && evidence.id_token.find("cognito:groups") != nullptr &&
      evidence.id_token.find(name) == nullptr && evidence.user_info.find(name) == nullptr)
    name.insert(0, "cognito:");
  std::vector<std::string> groups;
  bool told = false;
  for (const Value* claims : {&evidence.id_token, &evidence.user_info}) {
    const Value claim = group_claim(*claims, name);
    // A list beside such a reference may be a part of the groups.
    if (claim.is_null() || refers_elsewhere(*claims, name)) continue;
    told = true;
    const Value list = claim.is_list() ? claim : Value(Value::List{claim});
    for (const Value& group : list.as_list()) {
      if (!group.is_string()) {
        return groups_unknown(provider, "sends '" + name + "' as something other than a list of names",
                              "An administrator has the provider send a list of strings, or names another "
                              "claim as `groups_claim` in security.yaml.");
      }
      if (std::ranges::count(groups, group.as_string()) == 0) groups.push_back(group.as_string());
      if (groups.size() > kMaxGroups) {
        return groups_unknown(provider, "names more than " + std::to_string(kMaxGroups) + " groups",
                              "An administrator has it send only those that matter here.");
      }
    }
  }
  if (!groups.empty()) return groups;
  // Entra ID can send groups under another name, and still calls them "groups" when they do not fit.
  for (const Value& claims :
       {evidence.id_token, evidence.user_info, unverified_claims(evidence.access_token)}) {
    if (!refers_elsewhere(claims, name) && !refers_elsewhere(claims, "groups")) continue;
    return groups_unknown(
        provider, "left them out, as it does when they are too many for a token (overage)",
        "An administrator has the provider send fewer: in Entra ID, only the groups assigned "
        "to the application, or app roles with `groups_claim: roles` in security.yaml.");
  }
  if (evidence.had_groups && !told)
    return groups_unknown(provider, "did not name them when the session was renewed",
                          "Sign in again: `ez login`.");
  return groups;
}

}  // namespace ez::identity
