#include "cluster/store/store_http.h"

#include <curl/curl.h>

#include "base/authorities.h"

namespace ez::cluster {
namespace {

constexpr std::size_t kMaxStoreAnswerBytes = 128 * 1024 * 1024;
constexpr std::size_t kMaxIdleStoreConnections = 16;
constexpr long kStoreConnectMs = 3'000;

struct StoreTransfer {
  CURL* easy;
  const StoreHttp::Call& call;
  StoreHttp::Answer answer{};

  static std::size_t receive(char* bytes, std::size_t, std::size_t size, void* pointer) {
    auto& self = *static_cast<StoreTransfer*>(pointer);
    curl_easy_getinfo(self.easy, CURLINFO_RESPONSE_CODE, &self.answer.status);
    if (self.call.sink && self.answer.status == 200) return self.call.sink({bytes, size}) ? size : 0;
    return self.answer.body.append(bytes, size).size() <= kMaxStoreAnswerBytes ? size : 0;
  }
};

// libcurl reuses a connection only while its authority and certificate are the same bytes.
Status set_store_pem(CURL* easy, CURLoption option, const Credential& file) {
  if (file.empty()) return {};
  auto pem = file.read();
  if (!pem.ok()) return Error(Code::ClusterRefused, pem.error().message());
  curl_blob blob{pem->data(), pem->size(), CURL_BLOB_COPY};
  curl_easy_setopt(easy, option, &blob);
  return {};
}

}  // namespace

// With a multi handle of its own, whose wait a cancellation can end.
class StoreHttp::Connection {
 public:
  Connection() { EZ_CHECK(easy != nullptr && multi_ != nullptr, "libcurl does not start"); }
  ~Connection() {
    curl_easy_cleanup(easy);
    curl_multi_cleanup(multi_);
  }
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  CURLcode perform(const Cancellation* stop) {
    curl_multi_add_handle(multi_, easy);
    curl_waitfd stopped{stop != nullptr ? stop->fd() : -1, CURL_WAIT_POLLIN, 0};
    int count = 0;
    while (curl_multi_perform(multi_, &count) == CURLM_OK && count > 0 && stopped.revents == 0)
      curl_multi_poll(multi_, &stopped, stop != nullptr ? 1 : 0, 1'000, nullptr);
    const CURLMsg* done = curl_multi_info_read(multi_, &count);
    const CURLcode result = done != nullptr ? done->data.result : CURLE_ABORTED_BY_CALLBACK;
    curl_multi_remove_handle(multi_, easy);
    return result;
  }

  CURL* const easy = curl_easy_init();

 private:
  CURLM* const multi_ = curl_multi_init();
};

StoreHttp::StoreHttp(Address& address, bool use_proxy)
    : authority_(Credential::in_file(address.take("ca_file"), read_credential_text)),
      certificate_(Credential::in_file(address.take("cert_file"), read_credential_text)),
      key_(Credential::in_file(address.take("key_file"), read_credential_text)),
      use_proxy_(use_proxy) {}

StoreHttp::~StoreHttp() = default;

Result<StoreHttp::Answer> StoreHttp::send(const Call& call) {
  std::unique_lock lock(mutex_);
  if (idle_.empty()) idle_.push_back(std::make_unique<Connection>());
  std::unique_ptr<Connection> connection = std::move(idle_.back());
  idle_.pop_back();
  lock.unlock();

  CURL* const easy = connection->easy;
  const std::unique_ptr<curl_slist, void (*)(curl_slist*)> headers(curl_slist_append(nullptr, "Expect:"),
                                                                   curl_slist_free_all);
  for (const auto& [name, value] : call.headers)
    curl_slist_append(headers.get(), (name + ": " + value).c_str());
  StoreTransfer transfer{easy, call};
  curl_easy_setopt(easy, CURLOPT_URL, call.url.c_str());
  curl_easy_setopt(easy, CURLOPT_CUSTOMREQUEST, call.method.c_str());
  curl_easy_setopt(easy, CURLOPT_HTTPHEADER, headers.get());
  curl_easy_setopt(easy, CURLOPT_HTTP_VERSION, long{CURL_HTTP_VERSION_1_1});
  curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
  curl_easy_setopt(easy, CURLOPT_CONNECTTIMEOUT_MS, kStoreConnectMs);
  curl_easy_setopt(easy, CURLOPT_TIMEOUT_MS, static_cast<long>(call.timeout.count()));
  curl_easy_setopt(easy, CURLOPT_LOW_SPEED_LIMIT, 1L);
  curl_easy_setopt(easy, CURLOPT_LOW_SPEED_TIME, static_cast<long>(call.silence.count()));
  curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, &StoreTransfer::receive);
  curl_easy_setopt(easy, CURLOPT_WRITEDATA, &transfer);
  if (call.method == "POST" || call.method == "PUT") {
    curl_easy_setopt(easy, CURLOPT_POSTFIELDS, call.body.empty() ? "" : call.body.data());
    curl_easy_setopt(easy, CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(call.body.size()));
  }
  if (!use_proxy_) curl_easy_setopt(easy, CURLOPT_PROXY, "");
  EZ_TRY(set_store_pem(easy, CURLOPT_CAINFO_BLOB, authority_));
  if (!authority_.empty()) {
    curl_easy_setopt(easy, CURLOPT_CAINFO, nullptr);
    curl_easy_setopt(easy, CURLOPT_CAPATH, nullptr);
  } else if (static const std::string trusted = trusted_authorities_file(); !trusted.empty()) {
    curl_easy_setopt(easy, CURLOPT_CAINFO, trusted.c_str());
  }
  EZ_TRY(set_store_pem(easy, CURLOPT_SSLCERT_BLOB, certificate_));
  EZ_TRY(set_store_pem(easy, CURLOPT_SSLKEY_BLOB, key_));

  if (const CURLcode result = connection->perform(call.stop); result != CURLE_OK) {
    const bool refused = result == CURLE_PEER_FAILED_VERIFICATION || result == CURLE_SSL_CERTPROBLEM ||
                         result == CURLE_SSL_CACERT_BADFILE;
    return Error(refused ? Code::ClusterRefused : Code::ClusterUnreachable, curl_easy_strerror(result));
  }
  curl_easy_getinfo(easy, CURLINFO_RESPONSE_CODE, &transfer.answer.status);
  for (curl_header* at = nullptr; (at = curl_easy_nextheader(easy, CURLH_HEADER, -1, at)) != nullptr;)
    transfer.answer.headers.emplace_back(at->name, at->value);
  curl_easy_reset(easy);
  lock.lock();
  if (idle_.size() < kMaxIdleStoreConnections) idle_.push_back(std::move(connection));
  return std::move(transfer.answer);
}

}  // namespace ez::cluster
