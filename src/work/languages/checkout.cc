#include "languages/checkout.h"

#include <algorithm>

#include "base/as_text.h"
#include "base/base64.h"
#include "base/hex.h"
#include "base/input_file.h"
#include "base/re2_text.h"
#include "base/tree_file.h"
#include "languages/commands.h"
#include "languages/text.h"
#include "languages/toolchain.h"

namespace ez::languages {
namespace {

constexpr std::size_t kMaxCheckoutFileBytes = 64 << 20;
constexpr std::size_t kMaxOwnRegistries = 32;
constexpr std::size_t kMaxRegistryUrlBytes = 2048;

std::filesystem::path netrc_file() { return folder_named_by("NETRC", ".netrc"); }

// Its `default` entry is for no registry.
std::string header_in_netrc(const std::string& authority) {
  const std::string text = as_text(text_of_file(netrc_file()));
  const std::vector<std::string_view> words = words_of(text, " \t\r\n");
  std::string user, password;
  bool is_meant = false;
  for (std::size_t i = 0; i + 1 < words.size(); ++i) {
    if (words[i] == "machine" || words[i] == "default") {
      if (is_meant) break;
      is_meant = words[i] == "machine" &&
                 (words[i + 1] == authority || words[i + 1] == authority.substr(0, authority.find(':')));
    }
    if (is_meant && words[i] == "login")
      user = without_quotes(words[++i]);
    else if (is_meant && words[i] == "password")
      password = without_quotes(words[++i]);
  }
  return password.empty() ? "" : basic_header(user, password);
}

}  // namespace

std::string Checkout::text(std::string_view name) const {
  const Result<std::string> inside = resolve_in_tree(top, folder + std::string(name));
  return inside.ok() ? text_of_file(path(name)) : "";
}

std::string OwnRegistries::add(const std::string& url, const std::string& origin, std::string header) {
  static const RE2 kAddress(R"((https?://)(?:([^/:]*)(?::([^/]*))?@)?([^\s"'<>\\]+))");
  std::string scheme, user, password, rest;
  if (!RE2::FullMatch(url, kAddress, &scheme, &user, &password, &rest)) return contains(url, "@") ? "" : url;
  OwnRegistry one{scheme + rest, std::move(header), origin};
  if (one.header.empty() && !password.empty())
    one.header = basic_header(without_escapes(user), without_escapes(password));
  if (one.header.empty()) {
    one.header = header_in_netrc(authority_of(one.url));
    if (!one.header.empty()) one.origin = short_path(netrc_file());
  }
  if (one.header.empty() && !user.empty()) one.header = basic_header(without_escapes(user), "");
  if (one.header.find_first_of("\r\n") != std::string::npos) return scheme + rest;
  // An address alone opens a way into the person's network, which is not for a repository to choose.
  const bool counts = !one.header.empty() || !origin.empty();
  if (counts && one.url.size() <= kMaxRegistryUrlBytes && registries.size() < kMaxOwnRegistries)
    registries.push_back(std::move(one));
  return scheme + rest;
}

std::string text_of_file(const std::filesystem::path& path) {
  if (std::error_code failed; !std::filesystem::is_regular_file(path, failed)) return "";
  Result<std::string> text = read_input_file(path, kMaxCheckoutFileBytes);
  return text.ok() ? std::move(*text) : "";
}

std::string stamp_of_paths(const std::vector<std::filesystem::path>& paths) {
  std::string stamp;
  for (const std::filesystem::path& path : paths) {
    std::error_code failed;
    const auto written = std::filesystem::last_write_time(path, failed).time_since_epoch();
    if (!failed)
      stamp += path.string() + " " + std::to_string(static_cast<long long>(written.count())) + "\n";
  }
  return stamp;
}

bool lies_within(const std::filesystem::path& path, const std::filesystem::path& folder) {
  return !folder.empty() && (path.string() + "/").starts_with((folder / "").string());
}

std::string short_path(const std::filesystem::path& path) {
  const std::string home = own_variable("HOME");
  return home.size() > 1 && lies_within(path, home) ? "~/" + path.lexically_relative(home).string()
                                                    : path.string();
}

std::string without_escapes(std::string_view text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool is_escape = text[i] == '%' && i + 2 < text.size() && hex_digit_value(text[i + 1]) >= 0 &&
                           hex_digit_value(text[i + 2]) >= 0;
    out += is_escape ? static_cast<char>(hex_digit_value(text[i + 1]) * 16 + hex_digit_value(text[i + 2]))
                     : text[i];
    if (is_escape) i += 2;
  }
  return out;
}

std::string basic_header(const std::string& user, const std::string& password) {
  return "Authorization: Basic " + to_base64(user + ":" + password);
}

std::string with_own_variables(std::string_view text) {
  return fill_between(text, "${", "}", [](const std::string& written) {
    const std::string value = own_variable(captured(written, R"(\A(?:env\.)?(\w+))").c_str());
    return value.empty() ? captured(written, R"(\A\w+:?-(.*))") : value;
  });
}

std::string authority_of(std::string_view url) {
  return captured(url, R"(\Ahttps?://(?:[^/]*@)?([^/?#\s]+))");
}

}  // namespace ez::languages
