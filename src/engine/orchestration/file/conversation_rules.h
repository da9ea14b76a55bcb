// `conversation` of a task: what its agent may ask, when it counts as stuck, whether sessions go on.
#pragma once

#include <cstdint>

#include "base/value.h"

namespace ez::orchestration {

struct ConversationRules {
  std::int64_t questions = 10;       // of all attempts together
  std::int64_t wait_ms = 3'600'000;  // for an answer; 0: no limit
  bool attended = false;             // the workflow names that time, so somebody expects questions
  std::int64_t stuck_after_ms = 45'000;
  std::int64_t restarts = 2;  // of a stuck agent, in one attempt
  bool resume = true;         // after an attempt that failed
};

// Of Task::conversation, which holds only what the file says.
[[nodiscard]] ConversationRules conversation_rules_of(const Value& given);

}  // namespace ez::orchestration
