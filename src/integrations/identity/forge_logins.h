// Links between logins at forges and accounts, which administrators make. A link says whose run it is when
// that login asks for one. It never gives the login the account's roles.
#pragma once

#include "identity/realm.h"

namespace ez::identity {

// The id of the linked account, even a disabled one; without a link, security::forge_principal().
[[nodiscard]] std::string principal_at_forge(const Realm& realm, std::string_view forge,
                                             std::string_view login);

// Texts of the form FORGE:LOGIN, as they are kept for `account`.
// Errors: INVALID_ARGUMENT; WRONG_STATE when another account has one of them.
[[nodiscard]] Result<std::vector<std::string>> read_forge_logins(const Records& records,
                                                                 const std::string& account,
                                                                 const std::vector<std::string>& given);

}  // namespace ez::identity
