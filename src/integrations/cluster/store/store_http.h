// Blocking HTTP calls to etcd and S3 over libcurl, on the caller's thread: with TLS 1.2, private authorities
// and client certificates, which these stores need. Keeps connections. Thread-safe.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "base/cancellation.h"
#include "cluster/store/address.h"
#include "http/header_list.h"

namespace ez::cluster {

class StoreHttp {
 public:
  struct Call {
    std::string method = "POST";
    std::string url{};
    http::HeaderList headers{};
    std::string_view body{};
    std::chrono::milliseconds timeout{0};          // of the whole call; 0: only silence ends it
    std::function<bool(std::string_view)> sink{};  // takes the body of a 200; false breaks the call off
    const Cancellation* stop = nullptr;
    std::chrono::seconds silence{10};
  };
  struct Answer {
    long status = 0;
    http::HeaderList headers;
    std::string body;
  };

  // Takes the options ca_file, cert_file and key_file. New connections use the files' current content.
  StoreHttp(Address& address, bool use_proxy);
  ~StoreHttp();

  // Every status is an answer. Errors: CLUSTER_UNREACHABLE, CLUSTER_REFUSED (TLS).
  [[nodiscard]] Result<Answer> send(const Call& call);

 private:
  class Connection;

  const Credential authority_, certificate_, key_;
  const bool use_proxy_;
  std::mutex mutex_;
  std::vector<std::unique_ptr<Connection>> idle_;
};

}  // namespace ez::cluster
