// People whom the server knows only by their login at a forge. Such an id says who asked; it has no roles.
#pragma once

#include <string>
#include <string_view>

namespace ez::security {

// "forge:github:ada", in lower case, since forges ignore case.
[[nodiscard]] std::string forge_principal(std::string_view forge, std::string_view login);

// Whether `asker` is a forge's login with the name of the account `principal`: "forge:github:ada" and
// "user:ada" or "oidc:corp:ada@example.com". Anybody can choose a login, so use this only to refuse.
[[nodiscard]] bool is_namesake(std::string_view asker, std::string_view principal);

}  // namespace ez::security
