// Calls to the addresses that a server of large files (LFS) names. Each address, and each that a redirect
// leads to, passes the outbound guard first, and is connected to as it was checked.
//
// Calls block. Errors: ADDRESS_REFUSED, REMOTE_UNREACHABLE, REMOTE_REFUSED, SHUTTING_DOWN, IO_FAILED,
// DISK_FULL. They name origins only, since the rest of a link is often a credential.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "base/cancellation.h"
#include "http/address_guard.h"
#include "http/header_list.h"

namespace ez::agents {

// The value of curl's option `resolve` that holds it to the host's addresses, once the guard has allowed
// each. Empty: the host is an address itself, or has none and `may_be_unknown`.
[[nodiscard]] Result<std::string> pin_allowed_host(const http::AddressGuard& guard, const std::string& host,
                                                   std::uint16_t port, bool may_be_unknown);
[[nodiscard]] bool has_https_proxy();

// What the calls of one transfer know of their hosts. Thread-safe.
class GuardedHosts {
 public:
  using Settings = std::map<std::string, std::string>;  // git's "http.sslcainfo" and the like
  struct Ports {
    const http::AddressGuard& guard;
    std::function<Settings(const std::string& url)> settings;
    std::function<std::string(const std::string& url)> authorization;  // the header's value; empty: none
  };
  struct Host {
    std::string pin;
    Settings settings;
    std::string authorization;  // once the host has asked for one
    bool asked = false;
  };

  explicit GuardedHosts(Ports ports) : ports_(std::move(ports)) {}
  // `challenged`: it has answered 401.
  [[nodiscard]] Result<Host> admit(const std::string& url, const std::string& origin, const std::string& name,
                                   std::uint16_t port, bool challenged);

 private:
  const Ports ports_;
  std::mutex mutex_;
  std::map<std::string, Host> hosts_;  // by origin
};

struct GuardedCall {
  std::string url;
  http::HeaderList headers{};  // Authorization goes to the first origin only
  std::string body{};          // makes it a POST
  int upload = -1;             // a file that makes it a PUT
  int download = -1;           // an empty file that gets the body of an answer of 200
  std::int64_t size = 0;       // of either file
  bool is_signed = false;      // the link needs no credentials of ours
};

struct GuardedAnswer {
  int status = 0;
  std::string body;
  std::string origin;  // that has answered
};

// One thread's; keeps its connections.
class GuardedHttp {
 public:
  // Both outlive it.
  GuardedHttp(GuardedHosts& hosts, const Cancellation& stopping);
  ~GuardedHttp();
  GuardedHttp(const GuardedHttp&) = delete;
  GuardedHttp& operator=(const GuardedHttp&) = delete;

  // Every status but that of a redirect is an answer.
  [[nodiscard]] Result<GuardedAnswer> send(GuardedCall call);

 private:
  GuardedHosts& hosts_;
  const Cancellation& stopping_;
  void* const curl_;
};

}  // namespace ez::agents
