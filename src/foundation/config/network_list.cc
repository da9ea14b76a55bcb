#include "config/network_list.h"

#include <algorithm>
#include <optional>

#include "base/ascii.h"
#include "config/text.h"

namespace ez::config {
namespace {

constexpr std::size_t kMaxHostBytes = 253;  // of a name in DNS

struct Parts {
  std::string name;
  std::string_view port;
};

// "[::1]:80" and "name:80" in two; an IPv6 address loses its brackets.
Parts split(std::string_view entry) {
  Parts out;
  if (entry.starts_with('[')) {
    const std::size_t close = entry.find(']');
    if (close != std::string_view::npos) {
      out.name = entry.substr(1, close - 1);
      if (entry.substr(close + 1).starts_with(':')) out.port = entry.substr(close + 2);
    }
  } else {
    const std::size_t colon = entry.rfind(':');
    out.name = entry.substr(0, colon);
    if (colon != std::string_view::npos) out.port = entry.substr(colon + 1);
  }
  out.name = lower(out.name);
  if (out.name.ends_with('.')) out.name.pop_back();
  return out;
}

std::optional<std::uint16_t> port_of(std::string_view text) {
  unsigned port = 0;
  for (const char c : text) {
    if (c < '0' || c > '9' || port > 65'535) return std::nullopt;
    port = port * 10 + static_cast<unsigned>(c - '0');
  }
  if (port == 0 || port > 65'535) return std::nullopt;
  return static_cast<std::uint16_t>(port);
}

const Ecosystem* find_ecosystem(std::string_view name) {
  const auto& all = ecosystems();
  const auto found =
      std::find_if(all.begin(), all.end(), [&](const Ecosystem& one) { return one.name == name; });
  return found == all.end() ? nullptr : &*found;
}

bool fits(std::string_view pattern, std::string_view host) {
  if (!pattern.starts_with("*.")) return pattern == host;
  return host.size() > pattern.size() - 1 && host.ends_with(pattern.substr(1));
}

bool is_web(std::uint16_t port) { return port == 443 || port == 80; }

}  // namespace

const std::vector<Ecosystem>& ecosystems() {
  static const std::vector<Ecosystem> all = {
      {"alpine", "packages of Alpine Linux", {"dl-cdn.alpinelinux.org"}, {}},
      {"browsers",
       "browsers for Playwright, Puppeteer and Cypress",
       {"cdn.playwright.dev", "playwright.download.prss.microsoft.com", "storage.googleapis.com",
        "download.cypress.io", "cdn.cypress.io"},
       {}},
      {"conda", "packages of Conda", {"conda.anaconda.org", "repo.anaconda.com"}, {}},
      {"crates",
       "crates and toolchains of Rust",
       {"index.crates.io", "static.crates.io", "crates.io", "static.rust-lang.org"},
       {}},
      {"debian", "packages of Debian", {"deb.debian.org", "security.debian.org"}, {}},
      {"github",
       "repositories, archives and releases on GitHub",
       {"codeload.github.com", "api.github.com", "raw.githubusercontent.com"},
       {"github-releases"}},
      {"github-releases",
       "files of releases on GitHub",
       {"github.com", "objects.githubusercontent.com", "release-assets.githubusercontent.com"},
       {}},
      {"go",
       "modules and toolchains of Go",
       {"proxy.golang.org", "sum.golang.org", "storage.googleapis.com"},
       {}},
      {"hex", "packages of Elixir and Erlang", {"repo.hex.pm", "hex.pm", "builds.hex.pm"}, {}},
      {"maven",
       "packages for Java, for Maven and Gradle",
       {"repo.maven.apache.org", "repo1.maven.org", "plugins.gradle.org", "plugins-artifacts.gradle.org",
        "services.gradle.org", "downloads.gradle.org", "repo.gradle.org", "maven.google.com",
        "dl.google.com"},
       {"github-releases"}},
      {"npm",
       "packages of Node.js, their headers and binaries",
       {"registry.npmjs.org", "registry.yarnpkg.com", "repo.yarnpkg.com", "nodejs.org",
        "unofficial-builds.nodejs.org", "binaries.prisma.sh"},
       {"github-releases"}},
      {"nuget",
       "packages and toolchains of .NET",
       {"api.nuget.org", "www.nuget.org", "globalcdn.nuget.org", "builds.dotnet.microsoft.com"},
       {}},
      {"packagist", "packages of PHP", {"repo.packagist.org", "packagist.org"}, {"github"}},
      {"pypi",
       "packages of Python",
       {"pypi.org", "files.pythonhosted.org", "download.pytorch.org", "download-r2.pytorch.org"},
       {}},
      {"rubygems", "packages of Ruby", {"rubygems.org", "index.rubygems.org"}, {}},
      {"ubuntu",
       "packages of Ubuntu",
       {"archive.ubuntu.com", "*.archive.ubuntu.com", "security.ubuntu.com", "ports.ubuntu.com"},
       {}},
  };
  return all;
}

std::string network_entry_problem(std::string_view entry) {
  if (find_ecosystem(entry) != nullptr) return "";
  if (entry.empty()) return "it is empty; write an ecosystem like `npm` or a host like `files.example.org`";
  if (entry == "*") return "a list names hosts; for the whole network write `network: true`";
  if (const std::size_t scheme = entry.find("://"); scheme != std::string_view::npos) {
    const std::string_view rest = entry.substr(scheme + 3);
    return "it is an address; write its host alone: `" + std::string(rest.substr(0, rest.find('/'))) + "`";
  }
  if (entry.find('/') != std::string_view::npos)
    return "a path cannot be allowed; write the host alone: `" +
           std::string(entry.substr(0, entry.find('/'))) + "`";
  const bool bracketed = entry.starts_with('[');
  if (!bracketed && std::count(entry.begin(), entry.end(), ':') > 1)
    return "an IPv6 address stands in brackets: `[" + std::string(entry) + "]`";
  const Parts parts = split(entry);
  const bool has_port = entry.ends_with(':') || !parts.port.empty();
  if (has_port && !port_of(parts.port)) return "its port has to be a number from 1 to 65535";
  if (parts.name.empty() || parts.name.size() > kMaxHostBytes) return "it is not the name of a host";
  std::string_view name = parts.name;
  if (name.starts_with("*.")) name.remove_prefix(2);
  const std::string_view more = bracketed ? ":" : "-_";
  for (const char c : name) {
    const bool plain = (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '.';
    if (plain || more.find(c) != std::string_view::npos) continue;
    if (c == '*') return "`*` stands only at the beginning, for all below a name: `*.example.org`";
    if (static_cast<unsigned char>(c) >= 0x80) return "write the name as DNS has it: `xn--…`";
    return "it is not the name of a host";
  }
  if (name.starts_with('.') || name.find("..") != std::string_view::npos)
    return "it is not the name of a host";
  if (name != parts.name && name.find('.') == std::string_view::npos)
    return "`*.` and one word would allow far too much; name more of the host: `*.example.org`";
  if (bracketed || has_port || name.find('.') != std::string_view::npos) return "";
  std::vector<std::string_view> names;
  std::string list;
  for (const Ecosystem& one : ecosystems()) {
    names.push_back(one.name);
    list += (list.empty() ? "" : ", ") + std::string(one.name);
  }
  const std::string_view meant = nearest(entry, names);
  if (!meant.empty()) return "no such ecosystem; did you mean `" + std::string(meant) + "`?";
  return "no such ecosystem (there are " + list + "); a host without a dot is written with its port: `" +
         parts.name + ":443`";
}

Result<NetworkList> NetworkList::parse(const std::vector<std::string>& entries) {
  if (entries.size() > kMaxNetworkEntries)
    return Error(Code::InvalidArgument,
                 "a network list has at most " + std::to_string(kMaxNetworkEntries) + " entries");
  NetworkList out;
  for (const std::string& entry : entries) {
    if (const std::string problem = network_entry_problem(entry); !problem.empty())
      return Error(Code::InvalidArgument, "`" + entry.substr(0, 100) + "` in a network list: " + problem);
    out.add(entry);
  }
  return out;
}

void NetworkList::add(std::string_view entry) {
  if (const Ecosystem* ecosystem = find_ecosystem(entry)) {
    for (const std::string_view host : ecosystem->hosts) add(host);
    for (const std::string_view other : ecosystem->with) add(other);
    return;
  }
  Parts parts = split(entry);
  hosts_.push_back({std::move(parts.name), port_of(parts.port).value_or(0)});
}

bool NetworkList::allows(std::string_view host, std::uint16_t port) const {
  return std::any_of(hosts_.begin(), hosts_.end(), [&](const Host& one) {
    return (one.port == 0 ? is_web(port) : one.port == port) && fits(one.name, host);
  });
}

std::string network_entry_for(std::string_view host, std::uint16_t port) {
  if (is_web(port)) {
    for (const Ecosystem& one : ecosystems()) {
      if (std::any_of(one.hosts.begin(), one.hosts.end(),
                      [&](std::string_view pattern) { return fits(pattern, host); }))
        return std::string(one.name);
    }
  }
  std::string out(host);
  if (host.find(':') != std::string_view::npos) out = "[" + out + "]";
  if (!is_web(port) || out.find_first_of(".[") == std::string::npos) out += ":" + std::to_string(port);
  return out;
}

}  // namespace ez::config
