#include "http/url.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/hex.h"
#include "base/read_integer.h"
#include "base/utf8.h"

namespace ez::http {
namespace {

bool is_unreserved(char c) { return is_letter_or_digit(c) || c == '-' || c == '.' || c == '_' || c == '~'; }

// Well-formed UTF-8 (Unicode 15, table 3-7) without control characters.
bool is_clean_text(std::string_view text) {
  for (std::size_t i = 0; i < text.size();) {
    const auto lead = static_cast<unsigned char>(text[i]);
    if (lead < 0x20 || lead == 0x7f) return false;
    const std::size_t length = lead < 0x80 ? 1 : utf8_sequence_length(text.substr(i));
    if (length == 0) return false;
    i += length;
  }
  return true;
}

Error bad_parameter(std::string_view name, const std::string& what) {
  return Error(Code::RequestInvalid, "query parameter " + std::string(name) + " " + what);
}

}  // namespace

std::optional<std::string> percent_decode(std::string_view text, bool plus_is_space) {
  std::optional<std::string> out(text);
  char* end = out->data();
  for (std::size_t i = 0; i < text.size(); ++i) {
    char c = text[i];
    if (c == '%') {
      if (i + 2 >= text.size()) return std::nullopt;
      const int high = hex_digit_value(text[i + 1]);
      const int low = hex_digit_value(text[i + 2]);
      if (high < 0 || low < 0) return std::nullopt;
      c = static_cast<char>(high * 16 + low);
      i += 2;
    } else if (c == '+' && plus_is_space) {
      c = ' ';
    }
    *end++ = c;
  }
  out->resize(static_cast<std::size_t>(end - out->data()));
  if (!is_clean_text(*out)) out.reset();
  return out;
}

std::string percent_encode(std::string_view text) { return percent_encoded(text); }

Result<Query> Query::parse(std::string_view text) {
  Query query;
  while (!text.empty()) {
    const std::size_t end = text.find('&');
    const std::string_view pair = text.substr(0, end);
    text = end == std::string_view::npos ? std::string_view() : text.substr(end + 1);
    if (pair.empty()) continue;
    const std::size_t equals = pair.find('=');
    auto name = percent_decode(pair.substr(0, equals), true);
    auto value = percent_decode(equals == std::string_view::npos ? "" : pair.substr(equals + 1), true);
    if (!name || !value || name->empty()) {
      return Error(Code::RequestInvalid, "the query holds a parameter that is not percent-encoded UTF-8");
    }
    if (query.find(*name) != nullptr) return bad_parameter(*name, "is given twice");
    if (query.parameters_.size() == kMaxQueryParameters) {
      return Error(Code::RequestInvalid,
                   "the query has more than " + std::to_string(kMaxQueryParameters) + " parameters");
    }
    query.parameters_.emplace_back(std::move(*name), std::move(*value));
  }
  return query;
}

const std::string* Query::find(std::string_view name) const {
  for (const auto& parameter : parameters_) {
    if (parameter.first == name) return &parameter.second;
  }
  return nullptr;
}

Result<std::int64_t> Query::number(std::string_view name, std::int64_t fallback, std::int64_t least,
                                   std::int64_t most) const {
  const std::string* text = find(name);
  if (text == nullptr) return fallback;
  std::int64_t value = 0;
  if (!read_integer(*text, value) || value < least || value > most) {
    return bad_parameter(name,
                         "must be an integer from " + std::to_string(least) + " to " + std::to_string(most));
  }
  return value;
}

Status Query::only(std::initializer_list<std::string_view> names) const {
  for (const auto& parameter : parameters_) {
    bool known = false;
    for (const std::string_view name : names) known = known || parameter.first == name;
    if (!known) return bad_parameter(parameter.first, "is not known here");
  }
  return {};
}

Result<Target> split_target(std::string_view target) {
  Target out;
  if (target.size() > kMaxTargetBytes) {
    return Error(Code::RequestInvalid,
                 "the request target is longer than " + std::to_string(kMaxTargetBytes) + " bytes");
  }
  if (target.starts_with("http://") || target.starts_with("https://")) {
    target.remove_prefix(target.find("//") + 2);
    const std::size_t slash = target.find('/');
    out.authority = target.substr(0, slash);
    target = slash == std::string_view::npos ? std::string_view("/") : target.substr(slash);
    if (out.authority.empty()) return Error(Code::RequestInvalid, "the request target names no host");
  }
  if (target.empty() || target.front() != '/' || target.find('#') != std::string_view::npos) {
    return Error(Code::RequestInvalid, "the request target must be a path that begins with '/'");
  }
  const std::size_t question = target.find('?');
  out.path = target.substr(0, question);
  if (question != std::string_view::npos) out.query = target.substr(question + 1);
  return out;
}

std::string ServerAddress::authority() const {
  const bool v6 = host.find(':') != std::string::npos;
  return (v6 ? "[" + host + "]" : host) + ":" + std::to_string(port);
}

std::string ServerAddress::url() const { return (secure ? "https://" : "http://") + authority() + path; }

Result<ServerAddress> parse_server_address(std::string_view url) {
  const auto bad = [&](const std::string& why) {
    return Error(Code::InvalidArgument, "server address '" + std::string(url) + "' " + why,
                 "Give it as http://HOST:PORT or https://HOST:PORT.");
  };
  std::string_view rest = url;
  ServerAddress address;
  address.secure = rest.starts_with("https://");
  if (!address.secure && !rest.starts_with("http://")) return bad("does not begin with http:// or https://");
  if (address.secure) address.port = 443;
  rest.remove_prefix(address.secure ? 8 : 7);
  if (rest.ends_with('/')) rest.remove_suffix(1);
  if (rest.find_first_of("/?#@ ") != std::string_view::npos) return bad("holds more than a host and a port");
  std::string_view port;
  if (rest.starts_with('[')) {
    const std::size_t close = rest.find(']');
    if (close == std::string_view::npos) return bad("has an open bracket");
    address.host = rest.substr(1, close - 1);
    rest.remove_prefix(close + 1);
    if (!rest.empty() && rest.front() != ':') return bad("has text after the bracket");
    if (!rest.empty()) port = rest.substr(1);
  } else {
    const std::size_t colon = rest.find(':');
    address.host = rest.substr(0, colon);
    if (colon != std::string_view::npos) port = rest.substr(colon + 1);
  }
  if (address.host.empty()) return bad("names no host");
  if (!port.empty()) {
    if (!read_integer(port, address.port) || address.port == 0) return bad("has a bad port");
  }
  return address;
}

Result<ServerAddress> parse_base_url(std::string_view url) {
  const std::size_t slash = std::min(url.find('/', url.find("://") + 3), url.size());
  EZ_ASSIGN(ServerAddress address, parse_server_address(url.substr(0, slash)));
  address.path = url.substr(slash);
  while (address.path.ends_with('/')) address.path.pop_back();
  const auto is_plain = [](char c) { return is_unreserved(c) || c == '/' || c == ':' || c == '%'; };
  const auto has = [&address](const char* part) {
    return (address.path + "/").find(part) != std::string::npos;
  };
  if (std::ranges::all_of(address.path, is_plain) && !has("//") && !has("/./") && !has("/../"))
    return address;
  return Error(Code::InvalidArgument, "server address '" + std::string(url) + "' has a bad path",
               "Give it as https://HOST[:PORT]/PATH, without a query.");
}

std::string path_prefix_of(std::string_view url) {
  const Result<ServerAddress> address = parse_base_url(url);
  return address.ok() ? address->path : "";
}

std::string_view without_prefix(std::string_view path, std::string_view prefix) {
  while (!prefix.empty() && path.starts_with(prefix)) {
    if (path.size() == prefix.size()) return path.substr(0, 1);
    if (path[prefix.size()] != '/') break;
    path.remove_prefix(prefix.size());
  }
  return path;
}

Result<std::vector<ServerAddress>> parse_server_addresses(std::string_view urls) {
  std::vector<ServerAddress> all;
  while (true) {
    const std::size_t comma = urls.find(',');
    EZ_ASSIGN(ServerAddress one, parse_base_url(urls.substr(0, comma)));
    if (!all.empty() && one.secure != all.front().secure)
      return Error(Code::InvalidArgument,
                   "the addresses of one cluster all begin with https://, or none does");
    all.push_back(std::move(one));
    if (comma == std::string_view::npos) return all;
    urls.remove_prefix(comma + 1);
  }
}

}  // namespace ez::http
