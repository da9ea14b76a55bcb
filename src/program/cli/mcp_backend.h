// The server behind `ez mcp serve`. Each call looks it up anew, and starts one when none runs, because an
// editor stays open for longer than a server or a sign-in lasts. Thread-safe.
#pragma once

#include <mutex>

#include "cli/session.h"
#include "mcp/backend.h"

namespace ez::cli {

class McpBackend final : public mcp::Backend {
 public:
  // `client` returns the name of the calling agent. The server limits the rights of requests that carry one.
  McpBackend(Session& session, const Arguments& arguments, std::function<std::string()> client)
      : session_(session), arguments_(arguments), client_(std::move(client)) {}

  Result<Value> get(const std::string& target) override;
  Result<Value> poll(const std::string& target) override;
  Result<Value> post(const std::string& target, const Value& body) override;
  // Breaks off all calls, now and later.
  void abort_calls();
  // After the last call: stops the server that was started here, unless runs need it.
  void end_started();

 private:
  [[nodiscard]] Result<std::shared_ptr<Api>> connection(bool may_start = true);

  Session& session_;
  const Arguments& arguments_;
  const std::function<std::string()> client_;
  std::mutex mutex_;  // guards the rest
  config::Endpoint endpoint_;
  std::shared_ptr<Api> api_;  // calls in flight keep one that was replaced
  StartedServer started_;
  bool aborted_ = false;
};

}  // namespace ez::cli
