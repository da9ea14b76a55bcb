#include "http/proxy.h"

#include <arpa/inet.h>
#include <curl/curl.h>
#include <ifaddrs.h>
#include <netinet/in.h>

#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <memory>

#include "base/ascii.h"

namespace ez::http {
namespace {

constexpr std::string_view kNeverByProxy = "localhost,127.0.0.0/8,::1,0.0.0.0,::,169.254.0.0/16,fe80::/10";

struct ProxyVariable {
  std::string_view name, value;
};

ProxyVariable first_variable(std::initializer_list<const char*> names) {
  for (const char* name : names) {
    if (const char* value = std::getenv(name); value != nullptr && *value != '\0')
      return {name, strip(value)};
  }
  return {};
}

// 4 or 16 bytes; empty for a name.
std::string address_bytes(const std::string& text) {
  const bool six = text.find(':') != std::string::npos;
  std::string bytes(six ? sizeof(in6_addr) : sizeof(in_addr), '\0');
  if (::inet_pton(six ? AF_INET6 : AF_INET, text.c_str(), bytes.data()) != 1) bytes.clear();
  return bytes;
}

bool is_in_network(const std::string& address, std::string_view network) {
  const std::size_t slash = network.find('/');
  const std::string first = address_bytes(std::string(network.substr(0, slash)));
  std::size_t bits = first.size() * 8;
  if (slash != std::string_view::npos)
    std::from_chars(network.data() + slash + 1, network.data() + network.size(), bits);
  if (first.size() != address.size() || bits > first.size() * 8) return false;
  for (std::size_t bit = 0; bit < bits; ++bit) {
    if (((first[bit / 8] ^ address[bit / 8]) & (0x80 >> bit % 8)) != 0) return false;
  }
  return true;
}

bool is_own_address(const std::string& address) {
  ifaddrs* found = nullptr;
  if (address.empty() || ::getifaddrs(&found) != 0) return false;
  const std::unique_ptr<ifaddrs, decltype(&::freeifaddrs)> all(found, &::freeifaddrs);
  const auto equals = [&address](const auto& own) {
    return address == std::string_view(reinterpret_cast<const char*>(&own), sizeof own);
  };
  for (const ifaddrs* each = found; each != nullptr; each = each->ifa_next) {
    const sockaddr* own = each->ifa_addr;
    if (own == nullptr) continue;
    if (own->sa_family == AF_INET && equals(reinterpret_cast<const sockaddr_in*>(own)->sin_addr)) return true;
    if (own->sa_family == AF_INET6 && equals(reinterpret_cast<const sockaddr_in6*>(own)->sin6_addr))
      return true;
  }
  return false;
}

bool entry_covers(std::string_view entry, const CalledHost& host) {
  if (entry == "*") return true;
  if (std::ranges::count(entry, ':') == 1 || entry.find("]:") != std::string_view::npos) {
    if (!entry.ends_with(":" + host.port)) return false;
    entry.remove_suffix(host.port.size() + 1);
  }
  entry = strip(entry, "[]*.");
  if (const std::string address = address_bytes(host.name); !address.empty())
    return is_in_network(address, entry);
  return ("." + std::string(strip(host.name, "."))).ends_with("." + lower(entry));
}

// The login is cut out here, since libcurl's errors quote a malformed address.
Proxy split_proxy_login(std::string_view address) {
  const std::size_t at = address.rfind('@'), scheme = address.find("://");
  if (at == std::string_view::npos) return {std::string(address)};
  const std::size_t login = scheme < at ? scheme + 3 : 0;
  return {std::string(address.substr(0, login)).append(address.substr(at + 1)),
          std::string(address.substr(login, at - login))};
}

}  // namespace

Result<CalledHost> called_host(const std::string& url) {
  const std::unique_ptr<CURLU, decltype(&curl_url_cleanup)> parts(curl_url(), curl_url_cleanup);
  const auto part = [&parts](CURLUPart which, unsigned flags) {
    char* found = nullptr;
    if (curl_url_get(parts.get(), which, &found, flags) != CURLUE_OK) return std::string();
    std::string text = lower(strip(found, "[]"));
    curl_free(found);
    return text;
  };
  if (curl_url_set(parts.get(), CURLUPART_URL, url.c_str(), 0) == CURLUE_OK) {
    CalledHost host{part(CURLUPART_HOST, CURLU_PUNYCODE), part(CURLUPART_PORT, CURLU_DEFAULT_PORT)};
    if (!host.name.empty()) return host;
  }
  return Error(Code::InvalidArgument, url.substr(0, url.find('?')) + " is no URL");
}

bool is_exempt_from_proxy(const CalledHost& host, std::string_view list) {
  while (!list.empty()) {
    const std::string_view entry = list.substr(0, list.find_first_of(", \t\n"));
    if (entry_covers(entry, host)) return true;
    list.remove_prefix(std::min(entry.size() + 1, list.size()));
  }
  return false;
}

Proxy proxy_for(const std::string& url, const std::optional<std::string>& chosen) {
  if (chosen) return split_proxy_login(*chosen);
  const ProxyVariable named = url.starts_with("https://")
                                  ? first_variable({"https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY"})
                                  : first_variable({"http_proxy", "HTTP_PROXY", "all_proxy", "ALL_PROXY"});
  if (named.value.empty()) return {};
  const Result<CalledHost> host = called_host(url);
  const bool direct =
      host.ok() && (is_exempt_from_proxy(*host, kNeverByProxy) ||
                    is_exempt_from_proxy(*host, first_variable({"no_proxy", "NO_PROXY"}).value) ||
                    is_own_address(address_bytes(host->name)));
  if (direct) return {};
  Proxy proxy = split_proxy_login(named.value);
  proxy.variable = named.name;
  return proxy;
}

}  // namespace ez::http
