// Web: one call to an absolute address, http:// or https://, answered whole or piece by piece.
//
// It keeps connections, uses the proxy of proxy.h, and trusts the system's authorities and $SSL_CERT_FILE.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "base/cancellation.h"
#include "base/result.h"
#include "http/client.h"
#include "http/header_list.h"

namespace ez::http {

struct WebRequest {
  std::string method = "POST";
  std::string url;  // http:// or https://host[:port]/path
  HeaderList headers;
  std::string body;
  std::string content_type = "application/json";    // sent when there is a body
  std::chrono::milliseconds timeout{30'000};        // until the head of the answer is here
  std::chrono::milliseconds idle_timeout{120'000};  // the longest silence after that
  // Gets the body of an answer below 400 as it comes, on the calling thread; false ends the call, which then
  // succeeds.
  std::function<bool(std::string_view piece)> sink;
  std::size_t max_answer_bytes = 4 * 1024 * 1024;  // of a body that does not go to the sink
  const Cancellation* cancel = nullptr;            // outlives the call
};

struct WebAnswer {
  int status = 0;
  HeaderList headers;
  std::string body;  // what did not go to the sink
};

class Transfers;

class Web {
 public:
  // `calls` is for how many calls at once it keeps connections.
  Web(std::string user_agent, std::size_t calls);
  ~Web();
  Web(const Web&) = delete;
  Web& operator=(const Web&) = delete;

  // Any thread; blocks. Every status is an answer. Errors: SERVER_UNREACHABLE (no connection, or it broke
  // before the answer was whole), OUTCOME_UNKNOWN (the same after a POST had left), CALL_CANCELLED,
  // PAYLOAD_TOO_LARGE, INVALID_ARGUMENT (the address).
  [[nodiscard]] Result<WebAnswer> send(const WebRequest& request);

  // For addresses that users name: a Web with connections of its own, each of which the guard has allowed
  // (ADDRESS_REFUSED). Without set_guard(), which comes before the first call, it is this one.
  [[nodiscard]] Web& guarded() { return guarded_ ? *guarded_ : *this; }
  void set_guard(AddressGuard guard);
  // Other authorities, or a client certificate (tls_files.h). Before the first call.
  void set_tls(std::shared_ptr<const TlsContext> tls);

 private:
  ClientOptions options_;
  std::unique_ptr<Transfers> transfers_;
  std::unique_ptr<Web> guarded_;
};

}  // namespace ez::http
