// The API as the MCP tools reach it inside the server: with the credential of the request to /mcp.
#pragma once

#include <stop_token>

#include "api/context.h"
#include "http/inner_call.h"
#include "mcp/backend.h"

namespace ez::api {

class McpBackend final : public mcp::Backend {
 public:
  // After `stop`, calls end with CALL_CANCELLED. What a POST has begun goes on.
  McpBackend(Context& context, const Request& request, std::string client, std::stop_token stop);
  // For work that the server does for a person, who is not limited as a client is.
  McpBackend(Context& context, http::Admission person, std::stop_token stop)
      : context_(context), admission_(std::move(person)), stop_(std::move(stop)) {}

  [[nodiscard]] Result<Value> get(const std::string& target) override;
  [[nodiscard]] Result<Value> post(const std::string& target, const Value& body) override;

 private:
  [[nodiscard]] Result<Value> send(Method method, const std::string& target, std::string body);

  Context& context_;
  http::Admission admission_;
  const std::optional<std::string> client_;
  const std::stop_token stop_;
};

}  // namespace ez::api
