// Step: what stopped a failed attempt, for an agent that begins anew.
#pragma once

#include "protocol/task_result.h"

namespace ez::agents {

struct FindingsRequest {
  std::uint64_t attempt;
  const protocol::TaskResult& result;
  bool put_off;              // by a limit of the agent's account
  std::string_view printed;  // by the last check that failed
};

// Empty for failures of the machine, which say nothing about the work.
[[nodiscard]] std::string findings_of(const FindingsRequest& request);

}  // namespace ez::agents
