// Calls to the API server. Any thread; each blocks.
//
// Errors: ENDPOINT_NOT_FOUND (404), WRONG_STATE (409 and 410: what the caller knew is out of date),
// KUBERNETES_FAILED, NOT_LEADER, and those of the way there.
#pragma once

#include <functional>
#include <memory>

#include "base/call_guard.h"
#include "kube/connection.h"
#include "kube/object.h"

namespace ez::kube {

class Client {
 public:
  // Nothing is changed while `may_write` says no.
  [[nodiscard]] static Result<std::unique_ptr<Client>> open(const Connection& connection,
                                                            std::chrono::milliseconds timeout,
                                                            std::function<bool()> may_write = {});

  [[nodiscard]] Result<Value> get(const std::string& path);
  [[nodiscard]] Result<Value> create(const Kind& kind, const Value& object);
  [[nodiscard]] Result<Value> replace(const Kind& kind, const Value& object);
  // Server-side apply.
  [[nodiscard]] Result<Value> apply(const Kind& kind, const Value& object,
                                    const std::string& subresource = "");
  [[nodiscard]] Result<Value> merge(const std::string& path, const Value& patch);
  // Null when it is not there.
  [[nodiscard]] Result<Value> remove(const std::string& path, const Value& options = {});
  // Ends well when the API server ends it. `path` has a query.
  [[nodiscard]] Status watch(const std::string& path,
                             const std::function<void(const Value& event)>& on_event);
  void cancel() { http_->cancel(); }

 private:
  explicit Client(std::chrono::milliseconds timeout)
      : guard_({"kubernetes", "API server", 16, timeout, {5, 250, 2'000}}) {}
  [[nodiscard]] Result<Value> send(http::Method method, const std::string& path, const Value& body,
                                   const char* type = "application/json");

  CallGuard guard_;
  std::function<bool()> may_write_;
  std::unique_ptr<http::Client> http_;
};

[[nodiscard]] inline bool is_not_found(const Result<Value>& result) {
  return !result.ok() && result.error().code() == Code::EndpointNotFound;
}

}  // namespace ez::kube
