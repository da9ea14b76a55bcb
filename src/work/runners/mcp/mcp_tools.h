// The MCP servers of one attempt as tools of its model: mcp__<server>__<tool>.
//
// A server is started when the attempt begins and ended before `verify` runs; when the model goes on after a
// failed check, it is started again with the first call. A server that ends by itself is answered to the
// model and started again, kMcpRestarts times. Threads: the attempt's.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "runners/llm/tool_box.h"
#include "runners/mcp/mcp_client.h"
#include "runners/work/runner.h"

namespace ez::agents {

class McpTools {
 public:
  McpTools(Workplace& place, const RunnerPorts& ports) : place_(place), ports_(ports) {}
  ~McpTools() { close(); }
  McpTools(const McpTools&) = delete;
  McpTools& operator=(const McpTools&) = delete;

  // Starts these servers and the trusted ones of the repository, and gives each of their tools to `take`,
  // with what calls it, which this object outlives. REQUEST_INVALID, MCP_FAILED, SIGN_IN_MISSING,
  // TASK_CANCELLED, and what `take` says.
  using Run = std::function<ToolAnswer(const Value& input)>;
  using Take = std::function<Status(const std::string& server, const McpTool& tool, Run run)>;
  [[nodiscard]] Status start_all(const Value& servers, const Take& take);
  // Into the box of the built-in agent.
  [[nodiscard]] Status add_to(ToolBox& box, const Value& servers);
  [[nodiscard]] std::vector<std::string> names() const;  // of those that were started
  // Ends all servers; blocks until nothing of them is alive.
  void close();

 private:
  struct Server {
    McpServer spec;
    std::unique_ptr<McpClient> client;  // null: not running
    int restarts = 0;
  };
  Server& add(McpServer spec);
  [[nodiscard]] Status start(Server& server);
  [[nodiscard]] Status offer(Server& server, const Take& take);
  // One of the repository: if it does not start, the task goes on without it. TASK_CANCELLED.
  [[nodiscard]] Status start_optional(McpServer spec, const Take& take);
  [[nodiscard]] ToolAnswer call(Server& server, const McpTool& tool, const Value& arguments);

  Workplace& place_;
  const RunnerPorts ports_;
  std::vector<std::unique_ptr<Server>> servers_;
};

}  // namespace ez::agents
