#include "languages/settings_source.h"

#include <set>

#include "base/hex.h"
#include "base/re2_text.h"
#include "base/split.h"
#include "languages/commands.h"
#include "languages/text.h"

namespace ez::languages {
namespace {

// "user:password" as it is written.
std::string login_in_address(std::string_view url) { return captured(url, R"(\Ahttps?://([^/]*)@)"); }

// As a package manager reads it in a sandbox, where none of the person's variables is set.
std::string with_default_values(std::string_view text) {
  return fill_between(text, "${", "}", [](const std::string& use) {
    return has_match(use, R"(\A\w+:?-)") ? use.substr(use.find('-') + 1) : "${" + use + "}";
  });
}

}  // namespace

std::string SettingsSource::address(std::string_view written) const {
  if (!is_of_project) return with_own_variables(written);
  const std::string login = login_in_address(written);
  if (login.empty()) return with_default_values(written);
  const std::size_t begin = written.find("//") + 2;
  // A slash in a value would end the login, and put the rest of the value into the path.
  return std::string(written.substr(0, begin)) + percent_encoded(with_own_variables(login), "-._~%:") +
         with_default_values(written.substr(begin + login.size()));
}

std::string SettingsSource::add_registry(std::string_view written, const WrittenLogin& login,
                                         OwnRegistries& out) const {
  const std::string url = address(written);
  if (!is_of_project) return out.add(url, name, login.header);
  const bool has_login = !login.header.empty() || has_match(login_in_address(url), "[^:]");
  const std::string origin = with_variable_names(login_in_address(written) + " " + login.written, name);
  return out.add(url, has_login ? origin : "", login.header);
}

std::string with_variable_names(std::string_view written, const std::string& file) {
  static const RE2 kUse(R"(\$\{\s*(?:env\.)?(\w+))", RE2::Latin1);
  std::set<std::string> names;
  re2::StringPiece rest = re2_text(written);
  for (std::string name; RE2::FindAndConsume(&rest, kUse, &name);) names.insert("$" + name);
  return names.empty() ? file : join_texts({names.begin(), names.end()}, ", ") + " in " + file;
}

}  // namespace ez::languages
