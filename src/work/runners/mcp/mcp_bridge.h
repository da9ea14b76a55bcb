// The MCP servers of a task for a command-line agent. Each gets an address on the worker's loopback, at which
// ez speaks the server's side of the protocol (streamable HTTP, the revisions with a handshake) and passes
// calls on to the real one through McpTools. So every agent has the same servers as the built-in one,
// whatever revision or transport they speak; only the tools that the task names; and no header, token or
// sign-in of theirs.
//
// Addresses hold a secret, because others on this machine reach the port too. Threads: one of the web
// server's own answers; rest() and the destructor wait for the call that is under way.
#pragma once

#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "http/loopback_server.h"
#include "runners/llm/tool_box.h"
#include "runners/mcp/mcp_tools.h"

namespace ez::agents {

// Whether the task names servers, or the repository has trusted ones that the agent can take.
[[nodiscard]] bool wants_mcp_bridge(Workplace& place, bool agent_takes_servers);

class McpBridge {
 public:
  // Starts the servers of the attempt's item, and one more for the `own` tools of ez. The attempt and the
  // port outlive it. REQUEST_INVALID, MCP_FAILED, SIGN_IN_MISSING, TASK_CANCELLED, IO_FAILED.
  [[nodiscard]] static Result<std::unique_ptr<McpBridge>> start(Workplace& place, const RunnerPorts& ports,
                                                                ToolBox own);
  ~McpBridge();

  [[nodiscard]] std::uint16_t port() const { return server_->port(); }
  struct Server {
    std::string name;
    std::string path;  // of its address: "/secret/name"
  };
  [[nodiscard]] const std::vector<Server>& servers() const { return servers_; }
  // Ends the servers until the next call, before the task's check looks at the files.
  void rest();
  // Tells the person of each server whose tools the agent has not asked for.
  void report_unconnected(Workplace& place);

 private:
  McpBridge(Workplace& place, const RunnerPorts& ports) : mcp_(place, ports) {}
  void offer_own(const Workplace& place, const std::string& secret);
  [[nodiscard]] http::LoopbackReply answer(const http::LoopbackCall& call);
  [[nodiscard]] Value result_of(const std::string& server, const std::string& method, const Value* params,
                                Value& error);

  std::mutex mutex_;  // one call at a time, and none while the servers end
  McpTools mcp_;
  ToolBox own_;
  struct Tool {
    std::string server;
    McpTool what;
    McpTools::Run run;
  };
  std::vector<Tool> tools_;
  std::vector<Server> servers_;
  std::set<std::string> connected_;               // under the mutex
  std::unique_ptr<http::LoopbackServer> server_;  // first to end
};

}  // namespace ez::agents
