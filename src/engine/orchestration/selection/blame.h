// Whether the error of an attempt says anything about its agent. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string_view>

namespace ez::orchestration::selection {

// Whose fault a failure is. Lasting: the agent cannot work here until somebody fixes that.
enum class Blame : std::uint8_t { kNobody, kAgent, kPassing, kLasting };

[[nodiscard]] inline Blame blame_for(std::string_view code) {
  const auto among = [code](std::initializer_list<std::string_view> codes) {
    return std::find(codes.begin(), codes.end(), code) != codes.end();
  };
  if (among({"VERIFY_FAILED", "CHECK_REFUSED", "OUTPUT_INVALID", "COMMAND_FAILED", "COMMAND_TIMEOUT",
             "TASK_TIMEOUT", "BUDGET_EXCEEDED", "AGENT_ASKED", "AGENT_FAILED", "AGENT_STUCK", "AGENT_SILENT",
             "AGENT_NO_RESULT", "AGENT_TURN_LIMIT", "AGENT_TOKEN_LIMIT", "MODEL_DECLINED",
             "MODEL_CONTEXT_FULL", "MODEL_REPLY_INVALID", "QUORUM_NOT_REACHED"}))
    return Blame::kAgent;
  if (among({"MODEL_UNAVAILABLE", "MODEL_RATE_LIMITED", "MODEL_STREAM_BROKEN", "AGENT_LIMIT_REACHED"}))
    return Blame::kPassing;
  if (among({"MODEL_NOT_FOUND", "MODEL_NOT_ALLOWED", "MODEL_UNKNOWN", "MODEL_KEY_REFUSED", "PRICE_UNKNOWN",
             "MODEL_REQUEST_REFUSED", "GATEWAY_MISSING", "SIGN_IN_MISSING", "AGENT_PROGRAM_MISSING",
             "AGENT_TYPE_UNKNOWN"}))
    return Blame::kLasting;
  return Blame::kNobody;
}

}  // namespace ez::orchestration::selection
