// An MCP server over streamable HTTP: each message is a POST; the answer is a JSON object or a stream of
// events that ends with the response. Speaks the stateless revision and the older ones with their session; a
// stream of these that ended too early is taken up again where it ended (Last-Event-ID). Where somebody is
// signed in at the server (mcp_sign_in.h), each call carries the token; headers of the task's own come first.
#pragma once

#include <memory>
#include <string>

#include "http/web.h"
#include "runners/mcp/mcp_server.h"
#include "runners/mcp/mcp_sign_in.h"
#include "runners/mcp/mcp_transport.h"

namespace ez::agents {

class McpHttp final : public McpTransport {
 public:
  // `sign_ins` may be null.
  McpHttp(http::Web& web, const McpServer& server, const McpSignIns* sign_ins);
  ~McpHttp() override { close(); }

  [[nodiscard]] Result<Value> call(const McpCall& call) override;
  [[nodiscard]] Status notify(const McpCall& call) override;
  [[nodiscard]] bool is_http() const override { return true; }
  [[nodiscard]] bool is_alive() const override { return true; }
  void forget_session() override { session_.clear(); }
  // Ends the session, where the server gave one.
  void close() override;

 private:
  class Listener;
  void take_session(const http::WebAnswer& answer);
  // Another token after the present one was refused. False: there is none.
  [[nodiscard]] Result<bool> renew_token();
  void add_token(http::WebRequest& request) const;
  [[nodiscard]] http::WebRequest request_of(const McpCall& call, const Value& message) const;
  http::Web& web_;
  const McpServer server_;
  const McpSignIns* const sign_ins_;
  std::string token_;  // empty: none
  std::string session_;
  std::string session_version_;
};

}  // namespace ez::agents
