#include "environments/registry_proxy.h"

#include <re2/re2.h>

#include <algorithm>

#include "base/ascii.h"
#include "base/base64.h"
#include "base/split.h"
#include "environments/registry_lists.h"
#include "environments/web_reader.h"
#include "http/proxy.h"

namespace ez::environments {
namespace {

constexpr std::uint64_t kMaxRegistryAnswer = 4ULL << 30;
constexpr std::size_t kShortestGuardedLogin = 16;  // shorter texts turn up in packages by chance
constexpr std::size_t kMaxListBytes = 64 << 20;
constexpr std::size_t kMaxNamedBytes = 32 << 20;
constexpr int kMaxListRedirects = 3;

Result<ProxyRequest> request_for(const std::string& url) {
  const bool is_secure = url.starts_with("https://");
  std::string_view rest = url;
  rest.remove_prefix(std::min(rest.size(), rest.find("//") + 2));
  const std::string authority(take_until(rest, '/'));
  static const RE2 kPort(R"(:\d+$)");
  const bool needs_port = is_secure && !RE2::PartialMatch(authority, kPort);
  return parse_proxy_request("GET http://" + authority + (needs_port ? ":443/" : "/") + std::string(rest) +
                             " HTTP/1.1\r\n\r\n");
}

// Those that leave their folder, and those at which registries hand out tokens.
bool is_forbidden_path(const std::string& path) {
  static const RE2 kForbidden(
      R"((?i)(?:/|\\|%2f|%5c)(?:\.|%2e){2}|%25|\\|/-/(?:npm/v1/(?:tokens|user)|user|whoami|v1/))"
      R"(|/api/npm/(?:[^/]+/)?auth(?:$|/[^-]))");
  return RE2::PartialMatch(path, kForbidden);
}

// The forms in which an answer could give the login away.
std::vector<std::string> forms_of_login(const std::string& header) {
  std::vector<std::string> forms{header.substr(header.rfind(' ') + 1)};
  if (const auto decoded = from_base64(forms[0]); decoded && decoded->find(':') != std::string::npos)
    forms.push_back(decoded->substr(decoded->find(':') + 1));
  std::erase_if(forms, [](const std::string& one) { return one.size() < kShortestGuardedLogin; });
  return forms;
}

// Both have the same length.
void overwrite_each(std::string& text, const std::string& what, const std::string& with) {
  for (std::size_t at = text.find(what); at != text.npos; at = text.find(what, at + with.size()))
    text.replace(at, what.size(), with);
}

}  // namespace

// One connection of a client.
class RegistryProxy::Session {
 public:
  Session(const RegistryProxy& proxy, const InterceptedClient::Connection& client, bool is_listed)
      : proxy_(proxy), client_(client), is_listed_(is_listed), talk_(client), reader_(site(), [this] {
          return talk_.is_stopped();
        }) {
    reader_.trust(proxy.rules_.authorities);
  }

  void run() {
    while (const std::optional<ProxyRequest> request = talk_.next_request()) {
      if (!answer(*request)) break;
    }
  }

 private:
  [[nodiscard]] EgressSite site() const {
    EgressSite site = client_.site;
    for (const Route& route : proxy_.routes_) {
      if (proxy_.rules_.may_be_inside && route.registry.withheld.empty() &&
          (site.proxy.empty() || http::proxy_for(route.registry.url).url.empty()))
        site.internal.push_back(route.at.authority());
    }
    return site;
  }

  [[nodiscard]] std::string without_path_tokens(std::string text) const {
    for (const auto& [token, alias] : proxy_.rules_.path_tokens) overwrite_each(text, token, alias);
    return text;
  }

  // Only where that gives the address of its own registry, so that no other host or path receives it.
  void restore_path_tokens(ProxyRequest& request) const {
    for (const Route* route : proxy_.routes_to(request)) {
      for (const auto& [token, alias] : proxy_.rules_.path_tokens) {
        const std::size_t at = route->at.path.find(token);
        if (at != std::string::npos && request.path.starts_with(route->at.path.substr(0, at) + alias))
          request.path.replace(at, token.size(), token);
      }
    }
  }

  bool send_whole(const std::string& head, const std::string& body) {
    return talk_.send(without_path_tokens(head) + talk_.connection_line() + "Content-Length: " +
                      std::to_string(body.size()) + "\r\n\r\n" + (is_head_ ? "" : without_path_tokens(body)));
  }

  bool fail(int status, const std::string& why) { return talk_.fail(status, without_path_tokens(why)); }

  // False: the connection ends.
  bool answer(ProxyRequest request) {
    restore_path_tokens(request);
    is_head_ = request.method == "HEAD";
    if ((request.method != "GET" && !is_head_) || request.body_bytes > 0)
      return fail(405, "a sandbox may only read from " + request.host);
    if (is_forbidden_path(request.path))
      return fail(403, "that path of " + request.host + " holds no package");
    if (request.host == proxy_.rules_.first_index_host) return lead_to_index(request);
    const std::vector<const Route*> routes = proxy_.routes_to(request);
    signer_ = signer_for(request);
    const Route* route = signer_.route;
    if (route != nullptr && !route->registry.withheld.empty()) return fail(403, route->registry.withheld);
    if (route == nullptr && !is_listed_)
      return fail(
          403, "that path of " + request.host + " is outside of your registries, and none of them lists it");
    std::vector<std::string> headers;
    for (const std::string& line : split_ended(request.headers, '\n')) {
      if (lower(line).starts_with("accept:")) headers.emplace_back(strip(line));
    }
    const bool is_secure = (route == nullptr ? routes.front() : route)->is_secure;
    const std::string server = (is_secure ? "https://" : "http://") + request.authority();
    return pass_on(server + request.path, headers, route == nullptr ? "" : route->registry.header);
  }

  // Of those that fit equally, the one with a login.
  [[nodiscard]] const Route* route_for(const ProxyRequest& request) const {
    std::vector<const Route*> fitting = proxy_.routes_to(request);
    const auto is_elsewhere = [&](const Route* one) {
      return !(request.path + "/").starts_with(one->at.path);
    };
    std::erase_if(fitting, is_elsewhere);
    std::ranges::stable_partition(fitting, [](const Route* one) {
      return !one->registry.header.empty() || !one->registry.withheld.empty();
    });
    return fitting.empty() ? nullptr : fitting.front();
  }

  Signer signer_for(const ProxyRequest& request) {
    if (const Route* route = route_for(request)) return {route, true};
    if (const Signer named = proxy_.signer_of_named(request); named.route != nullptr) return named;
    Signer withheld;
    for (const Route* route : proxy_.routes_to(request)) {
      if (route_for(route->at) != route) continue;
      if (!route->registry.withheld.empty()) {
        withheld = {route};
        continue;
      }
      for (const std::string& list : lists_that_may_name(request.path)) {
        fetch_list(*route, route->at.path + list);
        if (const Signer named = proxy_.signer_of_named(request); named.route != nullptr) return named;
      }
    }
    return withheld;
  }

  void fetch_list(const Route& route, std::string path) {
    std::vector<std::string> headers{
        path.ends_with('/') ? "Accept: text/html" : "Accept: application/vnd.npm.install-v1+json, */*"};
    if (!route.registry.header.empty()) headers.push_back(route.registry.header);
    for (int hop = 0; hop <= kMaxListRedirects && !is_forbidden_path(path); ++hop) {
      const std::string url = (route.is_secure ? "https://" : "http://") + route.at.authority() + path;
      const Result<WebAnswer> got = reader_.get_once(url, headers, kMaxListBytes);
      if (!got.ok()) return client_.report(without_path_tokens(got.error().message()), false);
      if (got->status == 401 && !route.registry.header.empty())
        return client_.report(refusal_of_login(), true);
      if (got->status == 200) return learn_from_list(route, url, got->about_body, got->body);
      const auto next = request_for(got->location);
      if (!next.ok() || next->authority() != route.at.authority()) return;
      path = next->path;
    }
  }

  void learn_from_list(const Route& route, const std::string& url, std::string_view type,
                       std::string_view body) const {
    for (const std::string& file : downloads_in_list(url, type, body)) proxy_.add_named(file, {&route});
  }

  [[nodiscard]] std::string refusal_of_login() const {
    return client_.first.host + " refuses the login that your settings have for it";
  }

  bool pass_on(const std::string& url, const std::vector<std::string>& headers, const std::string& login) {
    std::vector<std::string> with_login = headers;
    if (!login.empty()) with_login.push_back(login);
    guarded_ = forms_of_login(login);
    held_.clear();
    is_streaming_ = false;
    std::string list;
    bool is_list = signer_.may_be_list && signer_.route->at.path != "/";
    const auto sink = [&](std::string_view bytes) {
      is_list = is_list && list.size() < kMaxListBytes && bytes.find('\0') == bytes.npos;
      if (is_list) list += bytes;
      return stream(bytes, false);
    };
    Result<WebAnswer> got = reader_.get_once(url, with_login, kMaxRegistryAnswer, sink);
    // A client follows a redirect within the host itself, since links in the answer may be relative.
    if (got.ok() && got->status / 100 == 3 && !got->location.empty()) {
      const std::string location = got->location;
      const auto next = request_for(location);
      if (next.ok() && next->authority() == client_.first.authority() && !gives_login_away(next->path)) {
        if (signer_.route != nullptr) proxy_.add_named(location, signer_);
        return send_whole(status_head(got->status, "Moved") + "Location: " + next->path + "\r\n", "");
      }
      is_list = false;
      got = reader_.get(location, headers, kMaxRegistryAnswer, sink);
    }
    if (!got.ok()) return !is_streaming_ && fail(502, got.error().message());
    client_.report("", false);
    if (is_list) learn_from_list(*signer_.route, url, got->about_body, list);
    if (got->status == 200) return stream("", true).ok();
    if (got->status == 401 && !login.empty()) return fail(403, refusal_of_login());
    return send_whole(status_head(got->status, "From the registry") + got->about_body,
                      gives_login_away(got->body) ? "" : got->body);
  }

  [[nodiscard]] bool gives_login_away(std::string_view text) const {
    return std::ranges::any_of(guarded_, [&](const auto& form) { return text.find(form) != text.npos; });
  }

  // Holds back as much as the start of a login could take.
  Status stream(std::string_view bytes, bool is_end) {
    held_ = without_path_tokens(std::move(held_.append(bytes)));
    if (gives_login_away(held_)) return Error(Code::PermissionDenied, "the answer has the login in it");
    std::string out;
    if (!std::exchange(is_streaming_, true)) {
      out = status_head(200, "OK") + reader_.current().about_body + talk_.connection_line() +
            "Transfer-Encoding: chunked\r\n\r\n";
    }
    std::size_t longest = guarded_.empty() ? 0 : guarded_[0].size();
    for (const auto& token : proxy_.rules_.path_tokens) longest = std::max(longest, token.first.size());
    const std::size_t kept = is_end ? 0 : std::min(held_.size(), longest);
    if (held_.size() > kept && !is_head_)
      out += InterceptedClient::chunk(std::string_view(held_).substr(0, held_.size() - kept));
    held_.erase(0, held_.size() - kept);
    if (is_end && !is_head_) out += InterceptedClient::chunk("");
    return talk_.send(out) ? Status() : Status(Error(Code::TaskCancelled, "the client has gone"));
  }

  // Only a clear "not here" lets the name go on to the next index.
  bool lead_to_index(const ProxyRequest& request) {
    std::string name;
    if (!RE2::FullMatch(request.path, R"(/simple/([\w.-]+)/?)", &name))
      return fail(404, "that is no package");
    for (const std::string& index : proxy_.rules_.indexes) {
      const std::string url = std::string(strip(index, "/")) + "/" + name + "/";
      const auto at = request_for(url);
      const Route* route = at.ok() ? route_for(*at) : nullptr;
      if (route != nullptr && !route->registry.withheld.empty()) return fail(403, route->registry.withheld);
      if (&index != &proxy_.rules_.indexes.back()) {
        std::vector<std::string> headers;
        if (route != nullptr && !route->registry.header.empty()) headers.push_back(route->registry.header);
        const auto got =
            reader_.get_once(url, headers, kMaxRegistryAnswer, [](std::string_view) { return Status(); });
        if (!got.ok()) return fail(502, got.error().message());
        if (got->status == 404) continue;
        if (got->status >= 400)
          return fail(502, index + " answers with status " + std::to_string(got->status));
      }
      return send_whole(status_head(302, "Found") + "Location: " + url + "\r\n", "");
    }
    return false;
  }

  const RegistryProxy& proxy_;
  const InterceptedClient::Connection& client_;
  const bool is_listed_;
  InterceptedClient talk_;
  WebReader reader_;
  // Of the request that is being answered:
  Signer signer_;
  bool is_head_ = false;
  bool is_streaming_ = false;
  std::vector<std::string> guarded_;  // the longest first
  std::string held_;
};

RegistryProxy::RegistryProxy(RegistryRules rules) : rules_(std::move(rules)) {
  for (const ProxiedRegistry& registry : rules_.registries) {
    Result<ProxyRequest> at = request_for(registry.url);
    if (!at.ok()) continue;
    if (!at->path.ends_with('/')) at->path += '/';
    routes_.push_back({registry, std::move(*at), registry.url.starts_with("https://")});
  }
  std::ranges::stable_sort(routes_, std::greater(), [](const Route& one) { return one.at.path.size(); });
}

std::vector<const RegistryProxy::Route*> RegistryProxy::routes_to(const ProxyRequest& request) const {
  std::vector<const Route*> found;
  for (const Route& route : routes_) {
    if (route.at.host == request.host && route.at.port == request.port) found.push_back(&route);
  }
  return found;
}

void RegistryProxy::add_named(const std::string& url, Signer signer) const {
  const ProxyRequest& registry = signer.route->at;
  const auto at = request_for(url);
  if (!at.ok() || at->authority() != registry.authority() || at->path.starts_with(registry.path)) return;
  const std::string key = at->authority() + comparable_path(at->path);
  const std::lock_guard lock(mutex_);
  if (named_bytes_ > kMaxNamedBytes) {
    named_.clear();
    named_with_markers_.clear();
    named_bytes_ = 0;
  }
  auto& named = at->path.find('{') == std::string::npos ? named_ : named_with_markers_;
  if (named.insert_or_assign(key, signer).second) named_bytes_ += key.size();
}

RegistryProxy::Signer RegistryProxy::signer_of_named(const ProxyRequest& request) const {
  const std::string key = request.authority() + comparable_path(request.path);
  const std::lock_guard lock(mutex_);
  if (const auto found = named_.find(key); found != named_.end()) return found->second;
  for (const auto& [marked, signer] : named_with_markers_) {
    if (fits_markers(marked, key)) return signer;
  }
  return {};
}

bool RegistryProxy::answers_for(const ProxyRequest& request, bool is_listed) const {
  if (!rules_.indexes.empty() && request.host == rules_.first_index_host) return true;
  const std::vector<const Route*> routes = routes_to(request);
  const auto is_withheld = [](const Route* one) { return !one->registry.withheld.empty(); };
  return !routes.empty() && (!is_listed || std::ranges::none_of(routes, is_withheld));
}

std::vector<std::pair<std::string, std::uint16_t>> RegistryProxy::on_loopback() const {
  std::vector<std::pair<std::string, std::uint16_t>> found;
  for (const Route& route : routes_) {
    const auto has_port = [&](const auto& one) { return one.second == route.at.port; };
    if ((route.at.host == "localhost" || route.at.host == "127.0.0.1") &&
        std::ranges::none_of(found, has_port))
      found.emplace_back(route.at.host, route.at.port);
  }
  return found;
}

bool RegistryProxy::ends_tls() const { return std::ranges::any_of(routes_, &Route::is_secure); }

void RegistryProxy::serve(const InterceptedClient::Connection& client, bool is_listed) const {
  Session(*this, client, is_listed).run();
}

}  // namespace ez::environments
