// CurlHandle: one blocking libcurl transfer at a time, with the connections that it keeps. Internal to http/.
// One thread at a time.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "http/proxy.h"
#include "http/wire.h"

namespace ez::http {

// Keeps libcurl from reading the variables by its own rules.
void use_proxy(void* easy, const Proxy& proxy);

class CurlHandle {
 public:
  CurlHandle();
  ~CurlHandle();
  CurlHandle(const CurlHandle&) = delete;
  CurlHandle& operator=(const CurlHandle&) = delete;

  // Begins the settings of a transfer. The options outlive it. ADDRESS_REFUSED, INVALID_ARGUMENT.
  [[nodiscard]] Status aim(const std::string& url, Proxy proxy, const ClientOptions& options);
  [[nodiscard]] void* easy() const { return easy_; }  // a CURL*
  // Callbacks may move the deadline. Errors: SERVER_UNREACHABLE, TLS_FAILED, CALL_CANCELLED, those of aim().
  [[nodiscard]] Status perform(const WaitLimits& limits);
  // Ends the transfer, whether it is complete or not.
  void finish();
  // For errors: "no connection to URL through the proxy …".
  [[nodiscard]] std::string no_connection(const std::string& url, std::string_view scheme = {}) const;

 private:
  [[nodiscard]] int open_socket(const sockaddr& to);
  [[nodiscard]] Error failure(int curl_code) const;

  void* const easy_;
  void* const multi_;  // its wait is one that a cancellation can end
  std::vector<char> detail_;
  Proxy proxy_;
  std::function<Status(const sockaddr&)> guard_;
  std::optional<Error> refusal_;  // by guard_
};

}  // namespace ez::http
