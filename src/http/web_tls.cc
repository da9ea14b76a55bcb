#include "http/web_tls.h"

#include <poll.h>
#include <unistd.h>

#include <cstdlib>
#include <mutex>
#include <optional>
#include <utility>

#include <curl/curl.h>
#include <netdb.h>
#include "base/unique_fd.h"
#include "base/wake.h"

namespace ez::http {
namespace {

constexpr std::size_t kMaxWaiting = 1024 * 1024;  // bytes that the caller has not taken yet

// Where the client's thread leaves what comes, and the caller's takes it.
class Inbox final : public StreamSink {
 public:
  void head(int status, HeaderList headers) override {
    const std::lock_guard lock(mutex_);
    status_ = status;
    headers_ = std::move(headers);
  }
  bool body(std::string_view bytes) override {
    const std::lock_guard lock(mutex_);
    if (bytes_.size() + bytes.size() > kMaxWaiting && !bytes_.empty()) return false;
    bytes_.append(bytes);
    news_.notify();
    return true;
  }
  void ended(CallEnd end, const std::string& detail) override {
    const std::lock_guard lock(mutex_);
    end_ = end;
    detail_ = detail;
    news_.notify();
  }

  struct News {
    int status = 0;
    std::string bytes;
    std::optional<CallEnd> end;
  };
  // Waits for something. nullopt: `cancel` was asked for.
  [[nodiscard]] std::optional<News> take(const Cancellation* cancel) {
    while (true) {
      pollfd fds[2] = {{news_.descriptor(), POLLIN, 0}, {cancel != nullptr ? cancel->fd() : -1, POLLIN, 0}};
      if (::poll(fds, 2, -1) < 0) continue;
      if (fds[1].revents != 0) return std::nullopt;
      news_.drain();
      const std::lock_guard lock(mutex_);
      if (bytes_.empty() && !end_) continue;
      return News{status_, std::exchange(bytes_, {}), end_};
    }
  }
  // After the end.
  [[nodiscard]] const HeaderList& headers() const { return headers_; }
  [[nodiscard]] const std::string& detail() const { return detail_; }

 private:
  const Wake news_;
  std::mutex mutex_;
  int status_ = 0;
  HeaderList headers_;
  std::string bytes_;
  std::optional<CallEnd> end_;
  std::string detail_;
};

Error error_of(CallEnd end, const std::string& detail, const WebRequest& request) {
  const std::string what = request.url.substr(0, request.url.find('?')) + ": " + detail;
  switch (end) {
    case CallEnd::kRefused:
      return Error(Code::InvalidArgument, what);
    case CallEnd::kCancelled:
      return Error(Code::CallCancelled, what);
    case CallEnd::kNoConnect:
      return Error(Code::ServerUnreachable, what);
    default:
      return Error(request.method == "POST" ? Code::OutcomeUnknown : Code::ServerUnreachable, what);
  }
}

// As libcurl reads it, so that no URL means one host to the guard and another to the connection.
Result<std::string> host_to_be_called(const std::string& url) {
  const std::unique_ptr<CURLU, decltype(&curl_url_cleanup)> parts(curl_url(), curl_url_cleanup);
  char* found = nullptr;
  if (curl_url_set(parts.get(), CURLUPART_URL, url.c_str(), 0) != CURLUE_OK ||
      curl_url_get(parts.get(), CURLUPART_HOST, &found, CURLU_PUNYCODE) != CURLUE_OK)
    return Error(Code::InvalidArgument, url.substr(0, url.find('?')) + " is no URL");
  const std::string host = found;
  curl_free(found);
  return host.starts_with('[') ? host.substr(1, host.size() - 2) : host;
}

Status guard_call(StreamCall& call, const AddressGuard& guard) {
  EZ_ASSIGN(const std::string host, host_to_be_called(call.url));
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  // libcurl takes every name below localhost for it, without a look-up.
  const bool local = same_name(host.substr(host.rfind('.') + 1), "localhost");
  if (::getaddrinfo(local ? "127.0.0.1" : host.c_str(), nullptr, &hints, &found) == 0) {
    const std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)> addresses(found, &::freeaddrinfo);
    for (const addrinfo* one = found; one != nullptr; one = one->ai_next) EZ_TRY(guard(host, *one->ai_addr));
  }
  // The name may lead elsewhere a moment later, so the connection asks again; but not one to a proxy.
  for (const char* name : {"https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY"}) {
    if (const char* proxy = std::getenv(name); proxy != nullptr && *proxy != '\0') return {};
  }
  call.may_connect = [host, guard](const sockaddr& address) { return guard(host, address).ok(); };
  return {};
}

}  // namespace

Result<std::unique_ptr<SecureWeb>> SecureWeb::start(const std::string& user_agent, std::size_t calls) {
  StreamClientOptions options;
  options.max_calls = calls * 4;
  options.max_kept_connections = 16;
  options.user_agent = user_agent;
  EZ_ASSIGN(auto client, StreamClient::start(std::move(options)));
  return std::unique_ptr<SecureWeb>(new SecureWeb(std::move(client)));
}

Result<WebAnswer> SecureWeb::send(const WebRequest& request, const AddressGuard& guard) {
  const auto inbox = std::make_shared<Inbox>();
  StreamCall call;
  call.method = request.method;
  call.url = request.url;
  if (guard) EZ_TRY(guard_call(call, guard));
  for (const auto& [name, value] : request.headers) call.headers.emplace_back(name, value);
  if (!request.body.empty()) call.headers.emplace_back("Content-Type", request.content_type);
  call.body = request.body;
  call.timeouts.first_byte = request.timeout;
  call.timeouts.silence = request.idle_timeout;
  const auto id = client_->call(std::move(call), inbox);
  WebAnswer answer;
  while (true) {
    auto news = inbox->take(request.cancel);
    if (!news) {
      client_->cancel(id);
      return Error(Code::CallCancelled, "the call was cancelled");
    }
    answer.status = news->status;
    const bool to_sink = request.sink && news->status < 400;
    if (!news->bytes.empty() && to_sink && !request.sink(news->bytes)) {
      client_->cancel(id);
      while (!inbox->take(nullptr)->end) {
      }
      break;
    }
    if (!to_sink) answer.body += news->bytes;
    if (answer.body.size() > request.max_answer_bytes) {
      client_->cancel(id);
      return Error(Code::PayloadTooLarge, request.url + " answered with more than " +
                                              std::to_string(request.max_answer_bytes) + " bytes");
    }
    if (news->end == CallEnd::kDone) break;
    if (news->end) return error_of(*news->end, inbox->detail(), request);
    client_->resume(id);
  }
  for (const auto& [name, value] : inbox->headers()) answer.headers.emplace_back(name, value);
  return answer;
}

}  // namespace ez::http
