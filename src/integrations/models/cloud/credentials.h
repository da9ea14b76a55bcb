// Credentials: an account at a cloud, for the model gateway and for object stores. It holds the key or token
// that its source gave last, and fetches the next one before that expires.
//
// Threads. Thread-safe. Fetching happens on a thread of its own, once for all who wait; at most 4,096 may.
// Nobody waits for a renewal while the current key is valid, and a failed renewal leaves that key in use.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "base/cancellation.h"
#include "base/clock.h"
#include "base/result.h"
#include "models/cloud/aws_signature.h"

namespace ez::models {

class TokenClient;

struct CloudKey {
  AwsKey aws{};         // Amazon signs each request
  std::string token{};  // the others take a bearer token
  std::int64_t expires_ms = INT64_MAX;
  bool is_api_key = false;  // the token goes into x-api-key too, as Claude Code sends that of its helper

  // The headers to add to a request; see sign_for_aws().
  [[nodiscard]] http::HeaderList proof(const AwsScope& scope, std::string_view method, std::string_view url,
                                       const http::HeaderList& headers, std::string_view body,
                                       std::int64_t now_ms) const;
};

struct CloudSource {
  // May block. UNAUTHENTICATED, SERVER_UNREACHABLE. Agents see an error's message, but not its hint.
  std::function<Result<CloudKey>(TokenClient& client)> fetch;
  // The current text of its files, if it has any: a change calls for a new key. Any thread.
  std::function<std::string()> files{};
};

// The value of an environment variable; empty when it is not set.
using CloudVariables = std::function<std::string(const char* name)>;

class Credentials {
 public:
  using Done = std::function<void(Result<CloudKey>)>;

  explicit Credentials(CloudSource source, Clock& clock = system_clock())
      : source_(std::move(source)), clock_(clock) {}
  ~Credentials() { stop(); }

  // Calls `done` once: at once, or from the fetching thread. Errors: the source's, OVERLOADED,
  // CALL_CANCELLED.
  void get(Done done);
  // The same, blocking.
  [[nodiscard]] Result<CloudKey> wait();
  // The cloud did not accept the key. A new one is fetched, at most once a second.
  void refused();
  // Cancels a fetch and answers all who wait. Not from `done`.
  void stop();

 private:
  void run();
  void keep(Result<CloudKey> fetched);
  [[nodiscard]] Result<CloudKey> current() const;

  const CloudSource source_;
  Clock& clock_;
  Cancellation stop_;
  std::mutex mutex_;
  std::condition_variable wake_;
  std::string files_;  // as of the last fetch that was asked for
  CloudKey key_;
  std::optional<Error> failure_;
  std::int64_t renew_ms_ = 0, usable_until_ms_ = 0, pause_until_ms_ = 0;
  bool fetching_ = false;
  bool outdated_ = false;  // refused, or its files have changed
  std::vector<Done> waiting_;
  std::thread thread_;
};

}  // namespace ez::models
