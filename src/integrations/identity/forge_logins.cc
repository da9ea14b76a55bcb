#include "identity/forge_logins.h"

#include <algorithm>

#include "base/ascii.h"
#include "security/forge_login.h"

namespace ez::identity {
namespace {

const Account* linked_account(const Records& records, const std::string& link) {
  for (const auto& [name, account] : records.accounts) {
    if (std::ranges::count(account.forge_logins, link) > 0) return &account;
  }
  return nullptr;
}

// GitHub's apps are called NAME[bot], Jira's account ids have a colon, and Linear's logins are mail
// addresses.
bool is_forge_word(std::string_view word) {
  return !word.empty() &&
         word.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_.[]:@+") == std::string_view::npos;
}

}  // namespace

std::string principal_at_forge(const Realm& realm, std::string_view forge, std::string_view login) {
  return realm.store.read([&](const Records& records) {
    const Account* account = linked_account(records, lower(forge) + ":" + lower(login));
    return account != nullptr ? account->principal_id() : security::forge_principal(forge, login);
  });
}

Result<std::vector<std::string>> read_forge_logins(const Records& records, const std::string& account,
                                                   const std::vector<std::string>& given) {
  std::vector<std::string> links;
  for (const std::string& text : given) {
    std::string link = lower(text);
    const std::size_t colon = link.find(':');
    if (colon == std::string::npos || !is_forge_word(link.substr(0, colon)) ||
        !is_forge_word(link.substr(colon + 1))) {
      return Error(Code::InvalidArgument, "'" + text + "' is not of the form FORGE:LOGIN",
                   "Give the forge's name in forges.yaml and the login there, for example github:ada.");
    }
    if (const Account* other = linked_account(records, link); other != nullptr && other->name != account) {
      return Error(Code::WrongState, link + " is linked to the account " + other->name,
                   "`ez account set " + other->name + " --no-forge-login` removes that account's links.");
    }
    if (std::ranges::count(links, link) == 0) links.push_back(std::move(link));
  }
  return links;
}

}  // namespace ez::identity
