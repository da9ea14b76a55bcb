#include "http/curl_handle.h"

#include <curl/curl.h>
#include <netdb.h>

#include <algorithm>
#include <cstring>

#include "base/check.h"
#include "base/clock.h"
#include "base/descriptors.h"

namespace ez::http {
namespace {

// A proxy looks the name up itself; what is known of it here is checked all the same.
Status guard_known_addresses(const std::string& host, const AddressGuard& guard) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  // Proxies drop final dots, with which neither an address nor a name of /etc/hosts is found here.
  const std::string bare = host.substr(0, host.find_last_not_of('.') + 1);
  if (::getaddrinfo(host.c_str(), nullptr, &hints, &found) != 0 &&
      (bare == host || ::getaddrinfo(bare.c_str(), nullptr, &hints, &found) != 0))
    return guard(host, sockaddr{});  // AF_UNSPEC: the guard has only the name
  const std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)> addresses(found, &::freeaddrinfo);
  for (const addrinfo* one = found; one != nullptr; one = one->ai_next) EZ_TRY(guard(host, *one->ai_addr));
  return {};
}

}  // namespace

void use_proxy(CURL* easy, const Proxy& proxy) {
  curl_easy_setopt(easy, CURLOPT_PROXY, proxy.url.c_str());
  curl_easy_setopt(easy, CURLOPT_NOPROXY, "");
  curl_easy_setopt(easy, CURLOPT_SUPPRESS_CONNECT_HEADERS, 1L);
  if (!proxy.login.empty()) curl_easy_setopt(easy, CURLOPT_PROXYUSERPWD, proxy.login.c_str());
}

CurlHandle::CurlHandle() : easy_(curl_easy_init()), multi_(curl_multi_init()), detail_(CURL_ERROR_SIZE) {
  EZ_CHECK(easy_ != nullptr && multi_ != nullptr, "libcurl does not start");
}

CurlHandle::~CurlHandle() {
  finish();
  curl_easy_cleanup(easy_);
  curl_multi_cleanup(multi_);
}

Status CurlHandle::aim(const std::string& url, Proxy proxy, const ClientOptions& options) {
  proxy_ = std::move(proxy);
  guard_ = nullptr;
  refusal_.reset();
  if (options.guard) {
    EZ_ASSIGN(const CalledHost host, called_host(url));
    if (proxy_.url.empty()) {
      guard_ = std::bind_front(std::cref(options.guard), host.name);
    } else {
      EZ_TRY(guard_known_addresses(host.name, options.guard));
    }
  }
  use_proxy(easy_, proxy_);
  curl_easy_setopt(easy_, CURLOPT_URL, url.c_str());
  curl_easy_setopt(easy_, CURLOPT_NOSIGNAL, 1L);
  curl_easy_setopt(easy_, CURLOPT_TCP_KEEPALIVE, 1L);
  curl_easy_setopt(easy_, CURLOPT_ERRORBUFFER, detail_.data());
  curl_easy_setopt(easy_, CURLOPT_USERAGENT, options.user_agent.c_str());
  curl_easy_setopt(easy_, CURLOPT_CONNECTTIMEOUT_MS, static_cast<long>(options.connect_timeout.count()));
  const curl_opensocket_callback on_socket = [](void* self, curlsocktype, curl_sockaddr* to) {
    return static_cast<CurlHandle*>(self)->open_socket(to->addr);
  };
  curl_easy_setopt(easy_, CURLOPT_OPENSOCKETFUNCTION, on_socket);
  curl_easy_setopt(easy_, CURLOPT_OPENSOCKETDATA, this);
  return {};
}

int CurlHandle::open_socket(const sockaddr& to) {
  if (const Status allowed = guard_ ? guard_(to) : Status(); !allowed.ok()) refusal_ = allowed.error();
  return refusal_ ? CURL_SOCKET_BAD : open_stream_socket(to.sa_family).release();
}

Status CurlHandle::perform(const WaitLimits& limits) {
  std::vector<curl_waitfd> watched;
  watched.reserve(limits.cancellations.size());
  for (const Cancellation* each : limits.cancellations) watched.push_back({each->fd(), CURL_WAIT_POLLIN, 0});
  CURLMcode state = curl_multi_add_handle(multi_, easy_);
  while (state == CURLM_OK) {
    if (std::ranges::any_of(limits.cancellations, &Cancellation::cancelled))
      return Error(Code::CallCancelled, "the call was broken off");
    int count = 0;
    state = curl_multi_perform(multi_, &count);
    if (state != CURLM_OK) break;
    if (const CURLMsg* done = curl_multi_info_read(multi_, &count))
      return done->data.result == CURLE_OK ? Status() : failure(done->data.result);
    const std::int64_t left_ms = (limits.deadline_us - system_clock().monotonic_us() + 999) / 1000;
    if (left_ms <= 0) return failure(CURLE_OPERATION_TIMEDOUT);
    state = curl_multi_poll(multi_, watched.data(), static_cast<unsigned>(watched.size()),
                            static_cast<int>(std::min<std::int64_t>(left_ms, 60'000)), nullptr);
  }
  return Error(Code::ServerUnreachable, curl_multi_strerror(state));
}

void CurlHandle::finish() {
  curl_multi_remove_handle(multi_, easy_);
  curl_easy_reset(easy_);
}

std::string CurlHandle::no_connection(const std::string& url, std::string_view scheme) const {
  const Result<CalledHost> host = called_host(url);
  if (!host.ok()) return "no connection";
  const std::string name = host->name.find(':') == std::string::npos ? host->name : "[" + host->name + "]";
  if (scheme.empty()) scheme = std::string_view(url).substr(0, url.find(':'));
  return "no connection to " + std::string(scheme) + "://" + name + ":" + host->port +
         (proxy_.url.empty() ? "" : " through the proxy " + proxy_.shown());
}

Error CurlHandle::failure(int curl_code) const {
  const auto code = static_cast<CURLcode>(curl_code);
  if (refusal_) return *refusal_;
  long of_proxy = 0, number = 0;
  curl_easy_getinfo(easy_, CURLINFO_HTTP_CONNECTCODE, &of_proxy);
  curl_easy_getinfo(easy_, CURLINFO_OS_ERRNO, &number);
  if (of_proxy >= 300) {
    return Error(Code::ServerUnreachable, "the proxy answered " + std::to_string(of_proxy),
                 of_proxy == 407 ? "Name the proxy as http://USER:PASSWORD@HOST:PORT."
                                 : "Have the proxy allow this host and port, or list the host in NO_PROXY.");
  }
  const std::string detail = detail_[0] != '\0' ? detail_.data() : curl_easy_strerror(code);
  switch (code) {
    case CURLE_URL_MALFORMAT:
      return Error(Code::InvalidArgument, detail);
    case CURLE_OPERATION_TIMEDOUT:
      return Error(Code::ServerUnreachable, "the server did not answer in time");
    case CURLE_COULDNT_CONNECT:
      return Error(Code::ServerUnreachable, number != 0 ? std::strerror(static_cast<int>(number)) : detail);
    case CURLE_PEER_FAILED_VERIFICATION:
    case CURLE_SSL_CERTPROBLEM:
      return Error(Code::TlsFailed, "a certificate is refused: " + detail);
    case CURLE_SSL_CONNECT_ERROR:
      if (detail.find("wrong version number") != std::string::npos)
        return Error(Code::TlsFailed, "it does not speak TLS",
                     "Call it with http://, or start it with --tls auto.");
      // libcurl has the same code for a connection that ends during the handshake, where a retry helps.
      if (detail.find("SSL routines") != std::string::npos && detail.find("eof") == std::string::npos)
        return Error(Code::TlsFailed, detail);
      [[fallthrough]];
    default:
      return Error(Code::ServerUnreachable, detail);
  }
}

}  // namespace ez::http
