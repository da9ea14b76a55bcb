#include "environments/proxy_request.h"

#include <algorithm>
#include <optional>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "base/ascii.h"
#include "base/base64.h"

namespace ez::environments {
namespace {

constexpr std::uint64_t kMaxBody = std::uint64_t{1} << 50;

Error wrong(std::string why) { return Error(Code::RequestInvalid, std::move(why)); }

std::string_view trimmed(std::string_view text) {
  const std::size_t begin = text.find_first_not_of(" \t");
  if (begin == std::string_view::npos) return "";
  return text.substr(begin, text.find_last_not_of(" \t") - begin + 1);
}

std::optional<std::uint64_t> number(std::string_view text, std::uint64_t most) {
  std::uint64_t out = 0;
  for (const char c : text) {
    if (c < '0' || c > '9') return std::nullopt;
    out = out * 10 + static_cast<std::uint64_t>(c - '0');
    if (out > most) return std::nullopt;
  }
  return text.empty() ? std::nullopt : std::optional(out);
}

// "host", "host:port", "[::1]:port". `port` 0: it has to be there.
std::optional<std::pair<std::string, std::uint16_t>> host_and_port(std::string_view text,
                                                                   std::uint16_t port) {
  std::string host;
  std::string_view rest;
  if (text.starts_with('[')) {
    const std::size_t close = text.find(']');
    if (close == std::string_view::npos) return std::nullopt;
    host = lower(text.substr(1, close - 1));
    rest = text.substr(close + 1);
    if (host.find_first_not_of("0123456789abcdef:.") != std::string::npos) return std::nullopt;
  } else {
    const std::size_t colon = text.find(':');
    host = lower(text.substr(0, colon));
    if (colon != std::string_view::npos) rest = text.substr(colon);
    if (host.ends_with('.')) host.pop_back();
    if (host.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_.") != std::string::npos)
      return std::nullopt;
  }
  if (host.empty() || host.size() > 253) return std::nullopt;
  if (!rest.empty()) {
    const auto given = rest[0] == ':' ? number(rest.substr(1), 65'535) : std::nullopt;
    if (!given || *given == 0) return std::nullopt;
    port = static_cast<std::uint16_t>(*given);
  }
  if (port == 0) return std::nullopt;
  return std::pair(std::move(host), port);
}

bool is_token(std::string_view text) {
  return !text.empty() && std::all_of(text.begin(), text.end(), [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
           std::string_view("!#$%&'*+-.^_`|~").find(c) != std::string_view::npos;
  });
}

bool is_plain(std::string_view line) {
  return std::all_of(line.begin(), line.end(), [](char c) {
    return c == '\t' || (static_cast<unsigned char>(c) >= 0x20 && static_cast<unsigned char>(c) != 0x7f);
  });
}

// The headers that go on to the server, and the length of the body.
Status read_headers(std::string_view lines, ProxyRequest& out) {
  std::set<std::string> dropped = {
      "host",    "connection", "proxy-connection", "proxy-authorization", "keep-alive",
      "upgrade", "te",         "trailer"};
  std::vector<std::pair<std::string, std::string_view>> headers;
  std::optional<std::uint64_t> length;
  while (!lines.empty()) {
    const std::size_t end = lines.find("\r\n");
    const std::string_view line = lines.substr(0, end);
    lines.remove_prefix(end + 2);
    if (line.empty()) break;
    const std::size_t colon = line.find(':');
    if (colon == std::string_view::npos || !is_token(line.substr(0, colon)) || !is_plain(line))
      return wrong("a header of the request is malformed");
    std::string name = lower(line.substr(0, colon));
    const std::string_view value = trimmed(line.substr(colon + 1));
    if (name == "transfer-encoding")
      return wrong("a body without a length cannot go through this proxy over http://; use https:// instead");
    if (name == "content-length") {
      const auto given = number(value, kMaxBody);
      if (!given || (length && *length != *given)) return wrong("Content-Length is malformed");
      if (length) continue;
      length = given;
    }
    if (name == "connection") {
      for (std::size_t at = 0; at <= value.size();) {
        const std::size_t comma = std::min(value.find(',', at), value.size());
        dropped.insert(lower(trimmed(value.substr(at, comma - at))));
        at = comma + 1;
      }
    }
    headers.emplace_back(std::move(name), line);
  }
  dropped.erase("content-length");
  for (const auto& [name, line] : headers) {
    if (!dropped.contains(name)) out.headers.append(line).append("\r\n");
  }
  out.body_bytes = length.value_or(0);
  return {};
}

std::string with_port(const std::string& host, std::uint16_t port) {
  const bool six = host.find(':') != std::string::npos;
  return (six ? "[" + host + "]" : host) + ":" + std::to_string(port);
}

std::optional<std::string> percent_decoded(std::string_view text) {
  const auto digit = [](char c) {
    return c >= '0' && c <= '9'   ? c - '0'
           : c >= 'a' && c <= 'f' ? c - 'a' + 10
           : c >= 'A' && c <= 'F' ? c - 'A' + 10
                                  : -1;
  };
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '%') {
      out += text[i];
      continue;
    }
    if (i + 2 >= text.size() || digit(text[i + 1]) < 0 || digit(text[i + 2]) < 0) return std::nullopt;
    out += static_cast<char>(digit(text[i + 1]) * 16 + digit(text[i + 2]));
    i += 2;
  }
  return out;
}

}  // namespace

std::string ProxyRequest::authority() const { return with_port(host, port); }

std::string ProxyRequest::for_server() const {
  std::string out = method + " " + path + " HTTP/1.1\r\nHost: ";
  const std::string whole = authority();
  out += port == 80 ? whole.substr(0, whole.rfind(':')) : whole;
  return out + "\r\n" + headers + "Connection: close\r\n\r\n";
}

std::string ProxyRequest::for_proxy(std::string_view authorization) const {
  std::string out = tunnel ? "CONNECT " + authority() : method + " http://" + authority() + path;
  out += " HTTP/1.1\r\nHost: " + authority() + "\r\n" + headers;
  if (!authorization.empty()) out.append("Proxy-Authorization: ").append(authorization).append("\r\n");
  if (!tunnel) out += "Connection: close\r\n";
  return out + "\r\n";
}

Result<ProxyRequest> parse_proxy_request(std::string_view head) {
  const std::size_t end = head.find("\r\n");
  const std::string_view line = head.substr(0, end);
  const std::size_t first = line.find(' ');
  const std::size_t last = line.rfind(' ');
  if (end == std::string_view::npos || !head.ends_with("\r\n\r\n") || first == last ||
      !line.substr(last + 1).starts_with("HTTP/1.") || !is_plain(line))
    return wrong("this is an HTTP proxy, and that is no request to one");
  ProxyRequest out;
  out.method = line.substr(0, first);
  const std::string_view target = line.substr(first + 1, last - first - 1);
  if (!is_token(out.method) || target.find(' ') != std::string_view::npos)
    return wrong("the request line is malformed");
  if (out.method == "CONNECT") {
    const auto to = host_and_port(target, 0);
    if (!to) return wrong("CONNECT wants HOST:PORT");
    out.tunnel = true;
    std::tie(out.host, out.port) = *to;
    return out;
  }
  constexpr std::string_view kScheme = "http://";
  if (lower(target.substr(0, kScheme.size())) != kScheme) {
    return wrong(
        target.starts_with('/')
            ? "this is a proxy, not a server: programs find it by the variables HTTP_PROXY and HTTPS_PROXY"
            : "only http:// can be asked for like this; for https:// a client opens a tunnel (CONNECT)");
  }
  const std::string_view rest = target.substr(kScheme.size());
  const std::size_t path = std::min(rest.find_first_of("/?#"), rest.size());
  const auto to = host_and_port(rest.substr(0, path), 80);
  if (!to) return wrong("the address of the request is malformed");
  std::tie(out.host, out.port) = *to;
  out.path = rest.substr(path, rest.find('#') == std::string_view::npos ? rest.npos : rest.find('#') - path);
  if (!out.path.starts_with('/')) out.path.insert(0, "/");
  EZ_TRY(read_headers(head.substr(end + 2), out));
  return out;
}

Result<ProxyAddress> parse_proxy_address(std::string_view url) {
  const auto refused = [](const char* why) {
    return Error(Code::InvalidArgument, std::string("the address of the proxy ") + why,
                 "Write it as http://HOST:PORT, or http://USER:PASSWORD@HOST:PORT.");
  };
  constexpr std::string_view kScheme = "http://";
  if (url.starts_with("https://")) return refused("begins with https://, which is not supported");
  if (url.starts_with("socks")) return refused("is of a SOCKS proxy, which is not supported");
  if (url.starts_with(kScheme)) url.remove_prefix(kScheme.size());
  if (url.ends_with('/')) url.remove_suffix(1);
  ProxyAddress out;
  if (const std::size_t at = url.rfind('@'); at != std::string_view::npos) {
    const auto who = percent_decoded(url.substr(0, at));
    if (!who) return refused("has a malformed user or password");
    out.authorization = "Basic " + to_base64(*who);
    url.remove_prefix(at + 1);
  }
  const auto to = host_and_port(url, 3128);
  if (!to) return refused("is malformed");
  std::tie(out.host, out.port) = *to;
  return out;
}

}  // namespace ez::environments
