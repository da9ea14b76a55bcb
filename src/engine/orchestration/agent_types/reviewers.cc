#include "orchestration/agent_types/reviewers.h"

#include <algorithm>

namespace ez::orchestration {

bool can_review(const AgentType& type) {
  if (type.runner == "llm") return true;
  if (type.cli.command.empty()) return false;
  const std::string& path = type.cli.command.front();
  return std::ranges::any_of(builtin_agent_types().types, [&](const AgentType& known) {
    return !known.cli.command.empty() && known.cli.command.front() == path.substr(path.rfind('/') + 1);
  });
}

}  // namespace ez::orchestration
