#include "security/forge_login.h"

#include "base/ascii.h"

namespace ez::security {
namespace {

constexpr std::string_view kForgePrefix = "forge:";

std::string bare_name(std::string_view id) {
  const std::string_view name = id.substr(id.rfind(':') + 1);
  return lower(name.substr(0, name.find('@')));
}

}  // namespace

std::string forge_principal(std::string_view forge, std::string_view login) {
  return std::string(kForgePrefix) + lower(forge) + ":" + lower(login);
}

bool is_namesake(std::string_view asker, std::string_view principal) {
  const bool is_account =
      principal.starts_with("user:") || principal.starts_with("oidc:") || principal.starts_with("service:");
  return is_account && asker.starts_with(kForgePrefix) && bare_name(asker) == bare_name(principal);
}

}  // namespace ez::security
