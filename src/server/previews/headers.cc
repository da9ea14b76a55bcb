#include "previews/headers.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/split.h"

namespace ez::previews {
namespace {

constexpr std::string_view kPassCookie = "ez_preview";
constexpr std::string_view kHostOnly = "__Host-";

constexpr std::string_view kOfOneHop =
    "connection,keep-alive,proxy-connection,te,trailer,transfer-encoding,content-length,upgrade";
constexpr std::string_view kNotForProduct =
    "proxy-authorization,forwarded,x-forwarded-host,x-forwarded-proto,x-ez-console";
// These reach beyond the product's own host, or command a proxy in front of ez.
constexpr std::string_view kNotFromProduct =
    "clear-site-data,strict-transport-security,alt-svc,cross-origin-resource-policy,x-sendfile";

// Also without a name, as in "=ez_preview=1", which a browser sends back as "ez_preview=1".
bool is_cookie_of_ez(std::string_view pair) {
  std::string name = lower(strip(pair, " \t="));
  if (name.starts_with(lower(kHostOnly))) name.erase(0, kHostOnly.size());
  return name.starts_with(kPassCookie) || name.starts_with("ez_session");
}

// The parts between semicolons that `keep` agrees to.
std::string kept_parts(std::string_view list, const std::function<bool(std::string_view)>& keep) {
  std::string out;
  for (const std::string_view part : split_between<std::string_view>(list, ';')) {
    if (!strip(part).empty() && keep(strip(part))) out.append(out.empty() ? "" : "; ").append(strip(part));
  }
  return out;
}

// With a domain, other previews would get it, and perhaps the console.
std::string host_only_cookie(std::string_view cookie) {
  const std::size_t end = std::min(cookie.find(';'), cookie.size());
  const std::string attributes = kept_parts(cookie.substr(end), [](std::string_view attribute) {
    return !http::same_name(strip(attribute.substr(0, attribute.find('='))), "domain");
  });
  return std::string(cookie.substr(0, end)) + (attributes.empty() ? "" : "; ") + attributes;
}

std::string viewers_origin(const HostNames& names) {
  return std::string(names.secure ? "https://" : "http://").append(names.host);
}

// An address of another origin stays as it is.
std::string with_origin(std::string_view address, const std::string& from, const std::string& to) {
  const bool has_it = address.substr(0, address.find_first_of("/?#", from.size())) == from;
  return has_it ? to + std::string(address.substr(from.size())) : std::string(address);
}

// Django ignores X-Forwarded-Proto unless it is told otherwise, and then refuses a form whose Origin is
// https. Without an Origin it goes by its token in both cases. Other frameworks demand the header.
bool is_own_django_form(const http::Head& request, const HostNames& names) {
  return names.secure && request.method != http::Method::kGet &&
         request.headers.find("origin") == viewers_origin(names) &&
         request.headers.find("cookie").value_or("").find("csrftoken=") != std::string_view::npos;
}

std::string products_origin(const HostNames& names) {
  return "http://" + std::string(names.own_host.empty() ? names.host : names.own_host);
}

}  // namespace

std::string pass_cookie(std::string_view pass, bool secure) {
  return std::string(secure ? kHostOnly : "").append(kPassCookie).append("=").append(pass) +
         "; Path=/; HttpOnly; SameSite=Lax" + (secure ? "; Secure" : "");
}

std::vector<std::string_view> passes_of(const http::Headers& headers) {
  std::vector<std::string_view> passes;
  for (std::size_t i = 0; i < headers.size(); ++i) {
    if (!http::same_name(headers.at(i).first, "cookie")) continue;
    for (const std::string_view pair : split_between<std::string_view>(headers.at(i).second, ';')) {
      if (is_cookie_of_ez(pair)) passes.push_back(strip(pair.substr(pair.find('=') + 1)));
    }
  }
  return passes;
}

bool is_foreign_request(const http::Head& request) {
  const http::Headers& headers = request.headers;
  if (const auto site = headers.find("sec-fetch-site")) {
    const bool link = request.method == http::Method::kGet && headers.find("sec-fetch-dest") == "document";
    return *site != "same-origin" && *site != "none" && !link;
  }
  const auto origin = headers.find("origin");
  if (!origin) return false;
  const std::size_t scheme = origin->find("://");
  return scheme == origin->npos || !http::same_name(origin->substr(scheme + 3), *headers.find("host"));
}

bool wants_websocket(const http::Head& request) {
  return request.method == http::Method::kGet && !request.has_body &&
         http::same_name(request.headers.find("upgrade").value_or(""), "websocket");
}

std::string head_for_product(const http::Head& request, const HostNames& names,
                             const std::function<bool(std::string_view)>& is_credential) {
  std::string out = std::string(http::method_name(request.method)) + " " + request.target + " HTTP/1.1\r\n";
  const bool is_renamed = !names.own_host.empty();
  for (std::size_t i = 0; i < request.headers.size(); ++i) {
    const auto [given, value] = request.headers.at(i);
    const std::string name = lower(given);
    if (http::list_contains(kOfOneHop, name) || http::list_contains(kNotForProduct, name) ||
        name.starts_with("ez-"))
      continue;
    // A product may have bearer tokens of its own.
    if ((name == "authorization" || name.ends_with("api-key")) &&
        is_credential(strip(value.substr(value.find(' ') + 1))))
      continue;
    if (name == "origin" && !is_renamed && is_own_django_form(request, names)) continue;
    if (is_renamed && name == "host") {
      http::append_header(out, given, names.own_host);
    } else if (is_renamed && (name == "origin" || name == "referer")) {
      http::append_header(out, given, with_origin(value, viewers_origin(names), products_origin(names)));
    } else if (name != "cookie") {
      http::append_header(out, given, value);
    } else if (const std::string own = kept_parts(value, std::not_fn(is_cookie_of_ez)); !own.empty()) {
      http::append_header(out, given, own);
    }
  }
  if (!is_renamed) {
    http::append_header(out, "X-Forwarded-Host", names.host);
    http::append_header(out, "X-Forwarded-Proto", names.secure ? "https" : "http");
  }
  if (request.content_length) {
    http::append_header(out, "Content-Length", std::to_string(*request.content_length));
  } else if (request.has_body) {
    out += "Transfer-Encoding: chunked\r\n";
  }
  return out + (wants_websocket(request) ? "Connection: Upgrade\r\nUpgrade: websocket\r\n\r\n"
                                         : "Connection: close\r\n\r\n");
}

std::string headers_for_viewer(const http::Headers& answer, const HostNames& names) {
  std::string out;
  for (std::size_t i = 0; i < answer.size(); ++i) {
    const auto [given, value] = answer.at(i);
    const std::string name = lower(given);
    if (http::list_contains(kOfOneHop, name) || http::list_contains(kNotFromProduct, name) ||
        name.starts_with("x-accel-"))
      continue;
    if (name == "location") {
      http::append_header(out, given, with_origin(value, products_origin(names), viewers_origin(names)));
    } else if (name != "set-cookie") {
      http::append_header(out, given, value);
    } else if (!is_cookie_of_ez(value)) {
      http::append_header(out, given, host_only_cookie(value));
    }
  }
  // For browsers that do not say who asks: no other page may embed it.
  return out +
         "Cross-Origin-Resource-Policy: same-origin\r\nContent-Security-Policy: frame-ancestors 'self'\r\n";
}

}  // namespace ez::previews
