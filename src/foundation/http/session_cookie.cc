#include "http/session_cookie.h"

#include "base/split.h"
#include "http/url.h"

namespace ez::http {
namespace {

// Browsers share cookies between the ports of a host, and __Host- allows no path, so the name has the port
// and the prefix.
std::string cookie_name(std::string_view origin, std::string_view prefix) {
  std::string name = origin.starts_with("https://") ? "__Host-ez_session" : "ez_session";
  const std::size_t colon = origin.find_last_not_of("0123456789");
  if (colon != std::string_view::npos && origin[colon] == ':')
    name.append(1, '_').append(origin.substr(colon + 1));
  return name + percent_encode(prefix);
}

}  // namespace

std::optional<std::string_view> session_of_cookie(const Headers& headers, std::string_view prefix) {
  const auto origin = headers.find(kConsoleHeader);
  if (!origin) return std::nullopt;
  const std::string start = cookie_name(*origin, prefix) + "=";
  std::optional<std::string_view> found;
  for (std::string_view rest = headers.find("cookie").value_or(""); !rest.empty();) {
    const std::string_view cookie = trimmed(take_until(rest, ';'));
    if (!cookie.starts_with(start)) continue;
    if (found) return std::nullopt;
    found = cookie.substr(start.size());
  }
  return found;
}

std::string session_cookie(std::string_view origin, std::string_view token, std::int64_t lifetime_s,
                           std::string_view prefix) {
  return cookie_name(origin, prefix) + "=" + std::string(token) + "; Max-Age=" + std::to_string(lifetime_s) +
         "; Path=/; HttpOnly; SameSite=Strict" + (origin.starts_with("https://") ? "; Secure" : "");
}

}  // namespace ez::http
