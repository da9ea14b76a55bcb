#include "previews/settings.h"

#include "http/gate.h"
#include "http/url.h"

namespace ez::previews {
namespace {

// Browsers refuse a certificate for *.localhost, as for any wildcard directly below a top-level domain.
constexpr std::string_view kLocalTlsHosts = "*.preview.localhost";
constexpr std::int64_t kLongestLifetimeMs = 30LL * 24 * 3'600'000;

// "*.example.com" of "https://*.example.com:8443"; empty when the text has another form.
std::string_view wildcard_of(std::string_view url) {
  if (!url.starts_with("http://*.") && !url.starts_with("https://*.")) return "";
  const std::string_view hosts = http::host_of(url.substr(url.find('*')));
  const bool plain = hosts.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789.-", 1) == hosts.npos;
  return plain && hosts.size() > 2 ? hosts : "";
}

}  // namespace

Result<std::string> Settings::url_for(std::string_view authority, bool secure) const {
  if (!url.empty()) return url;
  if (!http::is_loopback_name(http::host_of(authority))) {
    return Error(Code::WrongState, "this server has no domain for previews",
                 "Set `previews: {url: https://*.DOMAIN}` in its security.yaml, or reach it as localhost.");
  }
  const std::size_t colon = authority.rfind(':');
  const bool has_port = colon != authority.npos && !authority.ends_with(']');
  return (secure ? "https://" + std::string(kLocalTlsHosts) : "http://*.localhost") +
         std::string(has_port ? authority.substr(colon) : "");
}

bool Settings::serves(std::string_view server) const {
  const std::string root = std::string(server) + "/";
  const auto target = http::split_target(root);
  return running > 0 && target.ok() && url_for(target->authority, false).ok();
}

std::string Settings::certified_hosts() const {
  return std::string(url.empty() ? kLocalTlsHosts : wildcard_of(url));
}

Result<Settings> read_settings(const security::SecurityFile& file) {
  Settings settings;
  security::Section section = file.section("previews");
  settings.url = section.text("url").value_or("");
  if (section.has("url") && wildcard_of(settings.url).empty())
    section.fail("url", "takes an address such as https://*.previews.example.com, without a path");
  settings.running = section.number("running", 0, 100).value_or(settings.running);
  settings.memory_mb = section.number("memory_mb", 16, 1 << 20).value_or(settings.memory_mb);
  settings.idle_ms = section.duration_ms("idle").value_or(settings.idle_ms);
  settings.lifetime_ms = section.duration_ms("lifetime").value_or(settings.lifetime_ms);
  if (settings.lifetime_ms > kLongestLifetimeMs) section.fail("lifetime", "is 30 days at most");
  EZ_TRY(section.done());
  return settings;
}

}  // namespace ez::previews
