// The stops after which `ez retry` continues a job's work and conversations, instead of beginning anew.
#pragma once

#include <algorithm>
#include <string_view>

namespace ez::orchestration {

// The remark on work whose reviewer was stopped, and can go on.
inline constexpr std::string_view kReviewStoppedRemark = "review_stopped";
// On work that waits with findings which its author had no budget to hear or fix.
inline constexpr std::string_view kFixStoppedRemark = "fix_stopped";
// In the command that goes on, if the budget was the cause.
inline constexpr std::string_view kMoreBudgetOption = " --budget USD";
// In the error of a failed check, before what its author has said about it.
inline constexpr std::string_view kLastWordsLead = "\nIts author says: ";

// Whether a task's error says nothing against its work.
[[nodiscard]] inline bool is_interruption(std::string_view code) {
  constexpr std::string_view kCodes[] = {"BUDGET_EXCEEDED",  "SPENDING_LIMIT_REACHED", "COMMAND_TIMEOUT",
                                         "TASK_TIMEOUT",     "TASK_CANCELLED",         "LEASE_EXPIRED",
                                         "AGENT_TURN_LIMIT", "AGENT_TOKEN_LIMIT",      "AGENT_LIMIT_REACHED",
                                         "AGENT_FAILED",     "AGENT_SILENT",           "SIGN_IN_MISSING"};
  return (code.starts_with("MODEL_") && code != "MODEL_DECLINED") || std::ranges::count(kCodes, code) > 0;
}

}  // namespace ez::orchestration
