// The tools that ez itself offers to every agent. The built-in agent has them beside its others, a
// command-line agent as the MCP server `ez`.
#pragma once

#include "agents/llm/tool_box.h"

namespace ez::agents {

class Attempt;

// A source of such tools; AttemptPorts::tools lists them. Thread-safe.
class AgentTools {
 public:
  virtual ~AgentTools() = default;
  // Adds those that the attempt gets, which may be none. Its workspace is there, and it outlives the box. The
  // tools are called one at a time, not always on the attempt's thread.
  [[nodiscard]] virtual Status add_to(ToolBox& box, Attempt& attempt) const = 0;
};

// Those of all sources, and ask_person.
[[nodiscard]] Status add_agent_tools(ToolBox& box, Attempt& attempt);

}  // namespace ez::agents
