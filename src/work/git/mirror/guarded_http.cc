#include "git/mirror/guarded_http.h"

#include <curl/curl.h>
#include <netdb.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>

#include "base/environment_text.h"
#include "environments/address.h"
#include "git/mirror/bare.h"
#include "git/workspace/spool.h"
#include "http/message.h"

namespace ez::agents {
namespace {

constexpr int kMaxLinkRedirects = 5;
constexpr std::size_t kMaxLinkHosts = 256;
constexpr std::size_t kMaxLinkAnswerBytes = 16 * 1024 * 1024;
constexpr long kLinkConnectS = 30;
constexpr long kLinkSilenceS = 60;

using CurlList = std::unique_ptr<curl_slist, void (*)(curl_slist*)>;

// Read by the parser that will connect to it.
struct LinkAddress {
  std::unique_ptr<CURLU, void (*)(CURLU*)> parsed{::curl_url(), ::curl_url_cleanup};
  std::string origin;
  std::string host;
  std::uint16_t port = 0;
};

Result<LinkAddress> read_link_address(const std::string& url) {
  LinkAddress link;
  const auto part = [&link](CURLUPart which) {
    char* text = nullptr;
    ::curl_url_get(link.parsed.get(), which, &text, CURLU_DEFAULT_PORT);
    std::string copy = text == nullptr ? "" : text;
    ::curl_free(text);
    return copy;
  };
  const bool read = link.parsed && url.find('\0') == std::string::npos &&
                    ::curl_url_set(link.parsed.get(), CURLUPART_URL, url.c_str(), 0) == CURLUE_OK;
  const std::string scheme = part(CURLUPART_SCHEME), host = part(CURLUPART_HOST), port = part(CURLUPART_PORT);
  // curl would look a name with other letters up in another spelling than the one that was checked.
  const bool plain = std::ranges::all_of(host, [](unsigned char c) { return c > ' ' && c <= '~'; });
  if (!read || (scheme != "http" && scheme != "https") || host.empty() || !plain)
    return Error(Code::RemoteRefused, "the server of large files names a link that is no address of HTTP");
  link.origin = scheme + "://" + host + ":" + port;
  link.host = host.starts_with('[') ? host.substr(1, host.size() - 2) : host;
  link.port = static_cast<std::uint16_t>(std::strtoul(port.c_str(), nullptr, 10));
  return link;
}

bool has_link_header(const http::HeaderList& headers, std::string_view name) {
  return std::ranges::any_of(headers,
                             [name](const auto& header) { return http::same_name(header.first, name); });
}

CurlList link_headers(const GuardedCall& call, const GuardedHosts::Host& host, bool with_credentials) {
  http::HeaderList headers = call.headers;
  if (const auto extra = host.settings.find("http.extraheader"); extra != host.settings.end()) {
    const std::size_t colon = extra->second.find(':');
    if (colon != std::string::npos && !has_link_header(headers, extra->second.substr(0, colon)))
      headers.emplace_back(extra->second.substr(0, colon), extra->second.substr(colon + 1));
  }
  if (with_credentials && !host.authorization.empty() && !has_link_header(headers, "Authorization"))
    headers.emplace_back("Authorization", host.authorization);
  if (call.upload >= 0 && !has_link_header(headers, "Content-Type"))
    headers.emplace_back("Content-Type", "application/octet-stream");
  CurlList list(nullptr, ::curl_slist_free_all);
  for (const auto& [name, value] : headers) {
    const std::string line = name + ": " + value;
    if (line.find_first_of("\r\n") == std::string::npos && !http::same_name(name, "Content-Length") &&
        !http::same_name(name, "Transfer-Encoding"))
      list.reset(::curl_slist_append(list.release(), line.c_str()));
  }
  return list;
}

void use_git_settings(CURL* curl, const GuardedHosts::Settings& settings) {
  const std::pair<const char*, CURLoption> texts[] = {{"http.sslcainfo", CURLOPT_CAINFO},
                                                      {"http.sslcapath", CURLOPT_CAPATH},
                                                      {"http.sslcert", CURLOPT_SSLCERT},
                                                      {"http.sslkey", CURLOPT_SSLKEY},
                                                      {"http.proxy", CURLOPT_PROXY}};
  for (const auto& [name, option] : texts) {
    if (const auto found = settings.find(name); found != settings.end())
      ::curl_easy_setopt(curl, option, found->second.c_str());
  }
  if (const auto verify = settings.find("http.sslverify");
      verify != settings.end() && verify->second == "false") {
    ::curl_easy_setopt(curl, CURLOPT_SSL_VERIFYPEER, 0L);
    ::curl_easy_setopt(curl, CURLOPT_SSL_VERIFYHOST, 0L);
  }
}

// One request and its answer.
struct LinkExchange {
  CURL* curl;
  const GuardedCall& call;
  const Cancellation& stopping;
  GuardedAnswer answer{};
  std::int64_t sent = 0;
  std::int64_t received = 0;
  Status kept{};

  [[nodiscard]] int status() const {
    long code = 0;
    ::curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &code);
    return static_cast<int>(code);
  }

  static std::size_t take(char* bytes, std::size_t /*one*/, std::size_t count, void* pointer) {
    LinkExchange& self = *static_cast<LinkExchange*>(pointer);
    const bool to_file = self.call.download >= 0 && self.status() == 200;
    self.received += static_cast<std::int64_t>(count);
    if (self.received > (to_file ? self.call.size : static_cast<std::int64_t>(kMaxLinkAnswerBytes))) {
      self.kept = Error(Code::RemoteRefused, self.answer.origin + " sends more bytes than were asked for");
    } else if (to_file) {
      self.kept = append_bytes(self.call.download, {bytes, count});
    } else {
      self.answer.body.append(bytes, count);
    }
    return self.kept.ok() ? count : 0;
  }

  static std::size_t give(char* bytes, std::size_t /*one*/, std::size_t room, void* pointer) {
    LinkExchange& self = *static_cast<LinkExchange*>(pointer);
    const ssize_t got = ::pread(self.call.upload, bytes, room, self.sent);
    if (got < 0) return CURL_READFUNC_ABORT;
    self.sent += got;
    return static_cast<std::size_t>(got);
  }

  static int rewind(void* pointer, curl_off_t offset, int /*origin*/) {
    static_cast<LinkExchange*>(pointer)->sent = offset;
    return CURL_SEEKFUNC_OK;
  }

  static int goes_on(void* pointer, curl_off_t, curl_off_t, curl_off_t, curl_off_t) {
    return static_cast<LinkExchange*>(pointer)->stopping.cancelled() ? 1 : 0;
  }

  Status perform(const LinkAddress& link, const GuardedHosts::Host& host, bool with_credentials) {
    answer.origin = link.origin;
    const CurlList headers = link_headers(call, host, with_credentials);
    const CurlList pins(host.pin.empty() ? nullptr : ::curl_slist_append(nullptr, host.pin.c_str()),
                        ::curl_slist_free_all);
    ::curl_easy_reset(curl);
    ::curl_easy_setopt(curl, CURLOPT_CURLU, link.parsed.get());
    ::curl_easy_setopt(curl, CURLOPT_RESOLVE, pins.get());
    ::curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers.get());
    // Some forges tell a client of large files from a browser by this.
    ::curl_easy_setopt(curl, CURLOPT_USERAGENT, "git-lfs/3 (ez)");
    ::curl_easy_setopt(curl, CURLOPT_ACCEPT_ENCODING, "gzip");
    ::curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
    ::curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT, kLinkConnectS);
    ::curl_easy_setopt(curl, CURLOPT_LOW_SPEED_LIMIT, 1L);
    ::curl_easy_setopt(curl, CURLOPT_LOW_SPEED_TIME, kLinkSilenceS);
    ::curl_easy_setopt(curl, CURLOPT_TIMEOUT_MS,
                       static_cast<long>(std::chrono::milliseconds(kLongestTransfer).count()));
    ::curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, &take);
    ::curl_easy_setopt(curl, CURLOPT_WRITEDATA, this);
    ::curl_easy_setopt(curl, CURLOPT_NOPROGRESS, 0L);
    ::curl_easy_setopt(curl, CURLOPT_XFERINFOFUNCTION, &goes_on);
    ::curl_easy_setopt(curl, CURLOPT_XFERINFODATA, this);
    use_git_settings(curl, host.settings);
    if (!call.body.empty()) ::curl_easy_setopt(curl, CURLOPT_POSTFIELDS, call.body.c_str());
    if (call.upload >= 0) {
      ::curl_easy_setopt(curl, CURLOPT_UPLOAD, 1L);
      ::curl_easy_setopt(curl, CURLOPT_INFILESIZE_LARGE, static_cast<curl_off_t>(call.size));
      ::curl_easy_setopt(curl, CURLOPT_READFUNCTION, &give);
      ::curl_easy_setopt(curl, CURLOPT_READDATA, this);
      ::curl_easy_setopt(curl, CURLOPT_SEEKFUNCTION, &rewind);
      ::curl_easy_setopt(curl, CURLOPT_SEEKDATA, this);
    }
    const CURLcode done = ::curl_easy_perform(curl);
    if (stopping.cancelled()) return Error(Code::ShuttingDown, "the server stops");
    EZ_TRY(kept);
    if (done != CURLE_OK)
      return Error(Code::RemoteUnreachable, link.origin + ": " + ::curl_easy_strerror(done));
    answer.status = status();
    return {};
  }
};

CURL* new_link_handle() {
  static const CURLcode initialised = ::curl_global_init(CURL_GLOBAL_DEFAULT);
  return initialised == CURLE_OK ? ::curl_easy_init() : nullptr;
}

}  // namespace

Result<std::string> pin_allowed_host(const http::AddressGuard& guard, const std::string& host,
                                     std::uint16_t port, bool may_be_unknown) {
  if (!guard) return std::string();
  const auto admit = [&](const sockaddr& address) -> Status {
    const Status open = guard(host, address);
    if (open.ok()) return {};
    return Error(open.error().code(), open.error().message(),
                 "A forge of your own network belongs under `outbound.allow` in the server's security.yaml, "
                 "and so does the host of its large files.");
  };
  std::string checked;
  for (const environments::Address& address : environments::look_up(host, port)) {
    EZ_TRY(admit(*address.get()));
    char text[NI_MAXHOST] = {};
    ::getnameinfo(address.get(), address.size, text, sizeof text, nullptr, 0, NI_NUMERICHOST);
    if (!checked.empty()) checked += ',';
    checked += address.bytes.ss_family == AF_INET6 ? "[" + std::string(text) + "]" : std::string(text);
  }
  // curl takes names below localhost for the loopback without asking anybody.
  const bool local = std::ranges::any_of(
      std::initializer_list<std::string_view>{".localhost", ".localhost."}, [&host](std::string_view end) {
        return host.size() >= end.size() && http::same_name(host.substr(host.size() - end.size()), end);
      });
  if (checked.empty() && (!may_be_unknown || local))
    return Error(Code::RemoteUnreachable, "no address is known of " + host);
  if (checked.empty() && has_https_proxy()) EZ_TRY(admit(sockaddr{}));  // AF_UNSPEC: by its name alone
  if (checked.empty() || !environments::read_address(host).empty()) return std::string();
  return host + ":" + std::to_string(port) + ":" + checked;
}

bool has_https_proxy() {
  return !environment_text("https_proxy").empty() || !environment_text("HTTPS_PROXY").empty();
}

Result<GuardedHosts::Host> GuardedHosts::admit(const std::string& url, const std::string& origin,
                                               const std::string& name, std::uint16_t port, bool challenged) {
  const std::lock_guard lock(mutex_);
  // Without what a link may have of credentials: it becomes an argument of git.
  const std::size_t path = std::min(url.find('/', url.find("//") + 2), url.size());
  const std::string place = origin + url.substr(path, url.find_first_of("?#", path) - path);
  if (!hosts_.contains(origin)) {
    Host host;
    EZ_ASSIGN(host.pin,
              pin_allowed_host(ports_.guard, name, port, origin.starts_with("https") && has_https_proxy()));
    host.settings = ports_.settings(place);
    if (hosts_.size() >= kMaxLinkHosts) hosts_.clear();
    hosts_[origin] = std::move(host);
  }
  Host& known = hosts_[origin];
  if (challenged && !std::exchange(known.asked, true)) known.authorization = ports_.authorization(place);
  return known;
}

GuardedHttp::GuardedHttp(GuardedHosts& hosts, const Cancellation& stopping)
    : hosts_(hosts), stopping_(stopping), curl_(new_link_handle()) {}

GuardedHttp::~GuardedHttp() { ::curl_easy_cleanup(curl_); }

Result<GuardedAnswer> GuardedHttp::send(GuardedCall call) {
  if (curl_ == nullptr) return Error(Code::IoFailed, "libcurl does not start");
  bool challenged = false;
  for (int redirects = 0; redirects <= kMaxLinkRedirects;) {
    EZ_ASSIGN(const LinkAddress link, read_link_address(call.url));
    EZ_ASSIGN(const GuardedHosts::Host host,
              hosts_.admit(call.url, link.origin, link.host, link.port, challenged));
    LinkExchange exchange{curl_, call, stopping_};
    EZ_TRY(exchange.perform(link, host, challenged || !call.is_signed));
    if (exchange.answer.status == 401 && !challenged && !has_link_header(call.headers, "Authorization")) {
      challenged = true;
      continue;
    }
    const char* location = nullptr;
    ::curl_easy_getinfo(curl_, CURLINFO_REDIRECT_URL, &location);
    if (location == nullptr) return std::move(exchange.answer);
    call.url = location;
    EZ_ASSIGN(const LinkAddress next, read_link_address(call.url));
    if (link.origin.starts_with("https") && !next.origin.starts_with("https"))
      return Error(Code::RemoteRefused, link.origin + " redirects to " + next.origin + ", which has no TLS");
    if (next.origin != link.origin) {
      std::erase_if(call.headers, [](const auto& header) {
        return http::same_name(header.first, "Authorization") || http::same_name(header.first, "Cookie") ||
               http::same_name(header.first, "Host");
      });
    }
    challenged = false;
    ++redirects;
  }
  return Error(Code::RemoteRefused, "the server of large files redirects more than " +
                                        std::to_string(kMaxLinkRedirects) + " times");
}

}  // namespace ez::agents
