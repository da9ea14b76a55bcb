#include "agents/conversation/agent_tools.h"

#include "agents/attempt/attempt.h"
#include "agents/conversation/conversation.h"

namespace ez::agents {

Status add_agent_tools(ToolBox& box, Attempt& attempt) {
  for (const AgentTools* source : attempt.ports().tools) EZ_TRY(source->add_to(box, attempt));
  return attempt.conversation() == nullptr ? Status() : attempt.conversation()->offer_tool(box);
}

}  // namespace ez::agents
