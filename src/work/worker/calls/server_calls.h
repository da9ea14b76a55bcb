// The calls of the worker API by which attempts and bidders learn of others (docs/reference/worker-api.md).
#pragma once

#include <memory>

#include "base/cancellation.h"
#include "base/value_members.h"
#include "http/client.h"

namespace ez::agents {

// Thread-safe. Errors: those of the server and of the way there.
class ServerCalls {
 public:
  explicit ServerCalls(std::unique_ptr<http::Client> client) : client_(std::move(client)) {}

  // POST, or GET with a null body.
  [[nodiscard]] Result<Value> call(const std::string& target, const Value& body, const Cancellation& cancel);

  [[nodiscard]] http::Client& client() { return *client_; }

 private:
  const std::unique_ptr<http::Client> client_;
};

}  // namespace ez::agents
