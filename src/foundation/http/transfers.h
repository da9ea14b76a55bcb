// Transfers: the blocking HTTP client under Client and Web, on libcurl. Internal to http/. Thread-safe.
#pragma once

#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "http/client.h"
#include "http/header_list.h"

namespace ez::http {

class CurlHandle;

[[nodiscard]] inline bool may_repeat(Method method) {
  return method != Method::kPost && method != Method::kPatch;
}

class Transfers {
 public:
  struct Call {
    std::string url;
    const ClientRequest& request;
    HeaderList headers{};                        // besides the request's
    const Cancellation* cancellation = nullptr;  // likewise
    bool answered = false;                       // afterwards: some part of an answer has arrived
  };

  // `server` and `token` do not count. It keeps up to max_connections idle handles.
  explicit Transfers(ClientOptions options);
  ~Transfers();

  // Every status is an answer. Errors: as Client's.
  [[nodiscard]] Result<ClientAnswer> send(Call& call);

 private:
  [[nodiscard]] const TlsContext& tls();
  [[nodiscard]] std::unique_ptr<CurlHandle> take(const TlsContext* context, std::uint64_t& generation);

  ClientOptions options_;
  std::once_flag has_tls_;
  std::mutex mutex_;
  std::vector<std::unique_ptr<CurlHandle>> idle_;  // guarded by mutex_, like the next
  std::uint64_t generation_ = 0;                   // of the TLS context, when they connected
};

}  // namespace ez::http
