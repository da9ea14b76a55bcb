// Web: one call to an absolute address, http:// or https://, answered whole or piece by piece.
//
// http:// goes over Client, one with its kept connections for each server; https:// over StreamClient. Who is
// trusted there: the system's authorities, or the file that $SSL_CERT_FILE names.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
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

class SecureWeb;

class Web {
 public:
  // `calls` is how many calls to one server may be under way at once.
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

 private:
  [[nodiscard]] Result<SecureWeb*> secure_web();
  [[nodiscard]] Result<Client*> client_for(const std::string& server);

  const std::string user_agent_;
  const std::size_t calls_;
  AddressGuard guard_;
  std::unique_ptr<Web> guarded_;
  std::mutex mutex_;
  std::map<std::string, std::unique_ptr<Client>> clients_;
  std::unique_ptr<SecureWeb> secure_;  // made when the first https:// address is called
};

}  // namespace ez::http
