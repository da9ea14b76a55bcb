#include "cluster/store/address.h"

#include "base/ascii.h"
#include "base/split.h"
#include "cluster/store/store.h"
#include "http/url.h"
#include "security/crypto/private_file.h"
#include "telemetry/recent_secrets.h"

namespace ez::cluster {
namespace {

Result<std::string> decoded_part(std::string_view text) {
  if (auto plain = http::percent_decode(text, false)) return std::move(*plain);
  return Error(Code::InvalidArgument, "the address has a % that two hexadecimal digits do not follow");
}

}  // namespace

Result<Address> Address::parse(std::string_view url) {
  const Error malformed(Code::InvalidArgument, "the address is not of the form SCHEME://HOST[,HOST…][/NAME]",
                        "Write / ? @ % in a password as %2F %3F %40 %25, or use the option password_file.");
  Address address;
  address.scheme = take_until(url, ':');
  if (!url.starts_with("//")) return malformed;
  url.remove_prefix(2);
  if (url.find('@', url.find_first_of("/?")) != std::string_view::npos) return malformed;
  std::string_view path = take_until(url, '?');
  std::string_view authority = take_until(path, '/');
  if (authority.find('@') != std::string_view::npos) {
    std::string_view account = take_until(authority, '@');
    EZ_ASSIGN(address.user, decoded_part(take_until(account, ':')));
    EZ_ASSIGN(address.password, decoded_part(account));
  }
  do {
    if (!is_plain_name(address.hosts.emplace_back(take_until(authority, ',')), "-_.:[]")) return malformed;
  } while (!authority.empty());
  address.path = strip(path, "/");
  while (!url.empty()) {
    std::string_view option = take_until(url, '&');
    const std::string name(take_until(option, '='));
    EZ_ASSIGN(address.options[name], decoded_part(option));
  }
  if (const std::string file = address.take("password_file"); !file.empty()) {
    EZ_ASSIGN(address.password, Credential::open(file, telemetry::hidden_from_logs(read_credential_line)));
  }
  return address;
}

std::string Address::take(const std::string& name, const std::string& fallback) {
  const auto found = options.extract(name);
  return found.empty() ? fallback : found.mapped();
}

Result<std::int64_t> Address::take_number(const std::string& name, std::int64_t fallback, std::int64_t least,
                                          std::int64_t most) {
  const std::string text = take(name, std::to_string(fallback));
  const auto number = static_cast<std::int64_t>(leading_number(text));
  if (text == std::to_string(number) && number >= least && number <= most) return number;
  return Error(Code::InvalidArgument, "the option " + name + " takes a number from " + std::to_string(least) +
                                          " to " + std::to_string(most));
}

Status Address::done() const {
  if (options.empty()) return {};
  return Error(Code::InvalidArgument, scheme + ":// has no option '" + options.begin()->first + "'",
               "docs/operate/cluster.md lists the options.");
}

std::string Address::shown() const {
  std::string text;
  for (const std::string& host : hosts) text += (text.empty() ? scheme + "://" : ",") + host;
  return path.empty() ? text : text + "/" + path;
}

bool is_plain_name(std::string_view text, std::string_view also) {
  return !text.empty() && text.size() <= 200 && is_alphanumeric_or(text, also);
}

Result<std::string> read_secret_file(const std::string& path) {
  EZ_ASSIGN(std::string text, security::read_private_file(path, 4096));
  if (text.starts_with("\xEF\xBB\xBF")) text.erase(0, 3);
  return std::string(strip(text));
}

}  // namespace ez::cluster
