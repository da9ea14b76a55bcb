#include "environments/web_reader.h"

#include <curl/curl.h>

#include <algorithm>
#include <mutex>
#include <optional>

#include "config/network_list.h"
#include "environments/proxy_request.h"
#include "http/shared_authorities.h"

namespace ez::environments {
namespace {

constexpr int kMaxRedirects = 5;
constexpr std::size_t kMaxAnswerHeaders = 200;
constexpr long kConnectS = 30;
constexpr long kSilenceS = 60;

bool starts_without_case(std::string_view text, std::string_view begin) {
  return text.size() >= begin.size() &&
         std::equal(begin.begin(), begin.end(), text.begin(), [](char a, char b) {
           return a == (b >= 'A' && b <= 'Z' ? static_cast<char>(b - 'A' + 'a') : b);
         });
}

struct Host {
  std::string name;
  std::uint16_t port = 0;
};

std::optional<Host> host_of(const std::string& url) {
  const std::unique_ptr<CURLU, void (*)(CURLU*)> parsed(::curl_url(), ::curl_url_cleanup);
  char* host = nullptr;
  char* port = nullptr;
  Host out;
  if (::curl_url_set(parsed.get(), CURLUPART_URL, url.c_str(), 0) == CURLUE_OK &&
      ::curl_url_get(parsed.get(), CURLUPART_HOST, &host, 0) == CURLUE_OK &&
      ::curl_url_get(parsed.get(), CURLUPART_PORT, &port, CURLU_DEFAULT_PORT) == CURLUE_OK) {
    out.name = host;
    if (out.name.starts_with('[')) out.name = out.name.substr(1, out.name.size() - 2);
    std::transform(out.name.begin(), out.name.end(), out.name.begin(),
                   [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; });
    out.port = static_cast<std::uint16_t>(std::stoi(port));
  }
  ::curl_free(host);
  ::curl_free(port);
  return out.name.empty() ? std::nullopt : std::optional(out);
}

// Installers open dozens of connections at once. Name servers drop some of that many questions, and each then
// waits five seconds.
CURLSH* shared_names() {
  static std::recursive_mutex mutex;
  static CURLSH* const share = [] {
    const curl_lock_function lock = [](CURL*, curl_lock_data, curl_lock_access, void*) { mutex.lock(); };
    const curl_unlock_function unlock = [](CURL*, curl_lock_data, void*) { mutex.unlock(); };
    CURLSH* made = ::curl_share_init();
    ::curl_share_setopt(made, CURLSHOPT_LOCKFUNC, lock);
    ::curl_share_setopt(made, CURLSHOPT_UNLOCKFUNC, unlock);
    ::curl_share_setopt(made, CURLSHOPT_SHARE, CURL_LOCK_DATA_DNS);
    return made;
  }();
  return share;
}

}  // namespace

class WebReader::Impl {
 public:
  Impl(const EgressSite& site, std::function<bool()> cancelled)
      : proxy_(site.proxy), cancelled_(std::move(cancelled)) {
    static std::once_flag once;
    std::call_once(once, [] { ::curl_global_init(CURL_GLOBAL_DEFAULT); });
    call_.reset(::curl_easy_init());
    ::curl_easy_setopt(call_.get(), CURLOPT_SHARE, shared_names());  // a reset keeps it
    if (auto list = config::NetworkList::parse(site.internal); list.ok()) internal_ = std::move(*list);
  }

  Result<WebAnswer> get(std::string url, std::vector<std::string> headers, std::uint64_t limit,
                        const Sink& sink) {
    for (int hop = 0; hop <= kMaxRedirects; ++hop) {
      EZ_ASSIGN(WebAnswer answer, get_once(url, headers, limit, sink));
      if (answer.status / 100 != 3 || answer.location.empty()) return answer;
      const std::string& location = answer.location;
      const auto from = host_of(url);
      const auto to = host_of(location);
      if (!to || (url.starts_with("https://") && !location.starts_with("https://")))
        return unreachable(url, "it sends on to " + location.substr(0, 200));
      if (to->name != from->name || to->port != from->port)
        std::erase_if(headers,
                      [](const std::string& one) { return starts_without_case(one, "authorization:"); });
      url = location;
    }
    return unreachable(url, "it sends on and on");
  }

  [[nodiscard]] const WebAnswer& current() const { return answer_; }
  void trust(std::string authorities) { authorities_ = std::move(authorities); }

  Result<WebAnswer> get_once(const std::string& url, const std::vector<std::string>& headers,
                             std::uint64_t limit, const Sink& sink) {
    return ask({"GET", url, headers, ""}, limit, sink, false);
  }

  Result<WebAnswer> ask(const WebRequest& request, std::uint64_t limit, const Sink& sink, bool sinks_all) {
    const auto& [method, url, headers, body] = request;
    const auto host = host_of(url);
    if (!host) return Error(Code::InvalidArgument, "this address cannot be read: " + url.substr(0, 200));
    CURL* call = call_.get();
    ::curl_easy_reset(call);
    const bool inside = internal_.allows(host->name, host->port);
    any_address_ = inside || !proxy_.empty();
    refused_ = false;
    answer_ = {};
    limit_ = limit;
    taken_ = 0;
    problem_.reset();
    sink_ = &sink;
    sinks_all_ = sinks_all;
    curl_slist* list = nullptr;
    for (const std::string& one : headers) list = ::curl_slist_append(list, one.c_str());
    ::curl_easy_setopt(call, CURLOPT_URL, url.c_str());
    ::curl_easy_setopt(call, CURLOPT_NOBODY, method == "HEAD" ? 1L : 0L);
    if (method == "POST") {
      ::curl_easy_setopt(call, CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(body.size()));
      ::curl_easy_setopt(call, CURLOPT_POSTFIELDS, body.data());
    }
    ::curl_easy_setopt(call, CURLOPT_PROTOCOLS_STR, "http,https");
    ::curl_easy_setopt(call, CURLOPT_HTTPHEADER, list);
    ::curl_easy_setopt(call, CURLOPT_USERAGENT, "ez");
    if (authorities_.empty()) http::use_shared_authorities(call);
    curl_blob own{authorities_.data(), authorities_.size(), CURL_BLOB_NOCOPY};
    if (!authorities_.empty()) ::curl_easy_setopt(call, CURLOPT_CAINFO_BLOB, &own);
    ::curl_easy_setopt(call, CURLOPT_NOSIGNAL, 1L);
    ::curl_easy_setopt(call, CURLOPT_CONNECTTIMEOUT, kConnectS);
    ::curl_easy_setopt(call, CURLOPT_LOW_SPEED_LIMIT, 1L);
    ::curl_easy_setopt(call, CURLOPT_LOW_SPEED_TIME, kSilenceS);
    ::curl_easy_setopt(call, CURLOPT_PROXY, inside ? "" : proxy_.c_str());  // never one of the environment
    ::curl_easy_setopt(call, CURLOPT_WRITEFUNCTION, &Impl::on_body);
    ::curl_easy_setopt(call, CURLOPT_WRITEDATA, this);
    ::curl_easy_setopt(call, CURLOPT_HEADERFUNCTION, &Impl::on_header);
    ::curl_easy_setopt(call, CURLOPT_HEADERDATA, this);
    ::curl_easy_setopt(call, CURLOPT_OPENSOCKETFUNCTION, &Impl::on_socket);
    ::curl_easy_setopt(call, CURLOPT_OPENSOCKETDATA, this);
    ::curl_easy_setopt(call, CURLOPT_NOPROGRESS, 0L);
    ::curl_easy_setopt(call, CURLOPT_XFERINFOFUNCTION, &Impl::on_progress);
    ::curl_easy_setopt(call, CURLOPT_XFERINFODATA, this);
    const CURLcode ended = ::curl_easy_perform(call);
    ::curl_slist_free_all(list);
    if (problem_) return *problem_;
    if (refused_) {
      return Error(Code::PermissionDenied, host->name + " has an address inside this network",
                   "Who runs the worker can allow it: EZ_INTERNAL_HOSTS=" +
                       config::network_entry_for(host->name, host->port) + ".");
    }
    if (ended == CURLE_ABORTED_BY_CALLBACK)
      return Error(Code::TaskCancelled, "cancelled while " + url + " was read");
    if (ended != CURLE_OK) return unreachable(url, ::curl_easy_strerror(ended));
    char* next = nullptr;
    if (::curl_easy_getinfo(call, CURLINFO_REDIRECT_URL, &next) == CURLE_OK && next != nullptr)
      answer_.location = next;
    return std::move(answer_);
  }

 private:
  static Error unreachable(const std::string& url, const std::string& why) {
    const auto host = host_of(url);
    return Error(Code::ServerUnreachable, (host ? host->name : url) + ": " + why,
                 "Try again, and look whether the machine reaches that server.");
  }

  int status() const {
    long code = 0;
    ::curl_easy_getinfo(call_.get(), CURLINFO_RESPONSE_CODE, &code);
    return static_cast<int>(code);
  }

  static std::size_t on_body(char* bytes, std::size_t, std::size_t count, void* self) {
    return static_cast<Impl*>(self)->take({bytes, count}) ? count : CURL_WRITEFUNC_ERROR;
  }
  bool take(std::string_view bytes) {
    taken_ += bytes.size();
    if (taken_ > limit_) {
      problem_ = Error(Code::InvalidArgument, "an answer has more than " + std::to_string(limit_) + " bytes");
      return false;
    }
    if (*sink_ && (sinks_all_ || status() == 200)) {
      const Status sunk = (*sink_)(bytes);
      if (!sunk.ok()) problem_ = sunk.error();
      return sunk.ok();
    }
    answer_.body.append(bytes);
    return true;
  }

  static std::size_t on_header(char* bytes, std::size_t, std::size_t count, void* self) {
    static_cast<Impl*>(self)->read_header({bytes, count});
    return count;
  }
  void read_header(std::string_view line) {
    while (!line.empty() && (line.back() == '\n' || line.back() == '\r')) line.remove_suffix(1);
    answer_.status = status();
    // Those before were of a proxy's answer, or of a provisional one.
    if (line.starts_with("HTTP/")) return answer_.headers.clear();
    if (line.contains(':') && answer_.headers.size() < kMaxAnswerHeaders) answer_.headers.emplace_back(line);
    if (starts_without_case(line, "content-type:") || starts_without_case(line, "content-encoding:"))
      answer_.about_body.append(line) += "\r\n";
    constexpr std::string_view kAuthentication = "www-authenticate:";
    if (starts_without_case(line, kAuthentication)) {
      line.remove_prefix(std::min(line.find_first_not_of(' ', kAuthentication.size()), line.size()));
      if (answer_.authentication.empty() || starts_without_case(line, "bearer "))
        answer_.authentication = line;
    }
  }

  static curl_socket_t on_socket(void* self, curlsocktype, curl_sockaddr* address) {
    Impl& own = *static_cast<Impl*>(self);
    if (!own.any_address_ && !internal_kind_here(address->addr).empty()) {
      own.refused_ = true;
      return CURL_SOCKET_BAD;
    }
    return ::socket(address->family, address->socktype | SOCK_CLOEXEC, address->protocol);
  }
  static int on_progress(void* self, curl_off_t, curl_off_t, curl_off_t, curl_off_t) {
    const auto& cancelled = static_cast<Impl*>(self)->cancelled_;
    return cancelled && cancelled() ? 1 : 0;
  }

  const std::string proxy_;
  const std::function<bool()> cancelled_;
  config::NetworkList internal_;
  std::string authorities_;
  std::unique_ptr<CURL, void (*)(CURL*)> call_{nullptr, ::curl_easy_cleanup};  // it keeps its connections
  // Of the call that is going on:
  const Sink* sink_ = nullptr;
  bool sinks_all_ = false;
  bool any_address_ = false;
  bool refused_ = false;
  std::uint64_t limit_ = 0;
  std::uint64_t taken_ = 0;
  std::optional<Error> problem_;
  WebAnswer answer_;
};

WebReader::WebReader(const EgressSite& site, std::function<bool()> cancelled)
    : impl_(std::make_unique<Impl>(site, std::move(cancelled))) {}
WebReader::~WebReader() = default;

Result<WebAnswer> WebReader::get(const std::string& url, const std::vector<std::string>& headers,
                                 std::uint64_t limit, const Sink& sink) {
  return impl_->get(url, headers, limit, sink);
}

Result<WebAnswer> WebReader::get_once(const std::string& url, const std::vector<std::string>& headers,
                                      std::uint64_t limit, const Sink& sink) {
  return impl_->get_once(url, headers, limit, sink);
}

Result<WebAnswer> WebReader::pass_on(const WebRequest& request, std::uint64_t limit, const Sink& sink) {
  return impl_->ask(request, limit, sink, true);
}

const WebAnswer& WebReader::current() const { return impl_->current(); }

void WebReader::trust(std::string authorities) { impl_->trust(std::move(authorities)); }

}  // namespace ez::environments
