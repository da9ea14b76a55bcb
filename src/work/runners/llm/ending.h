// How an agent says that its work has ended: docs/agents/types.md. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "base/value.h"

namespace ez::agents {

enum class AgentOutcome : std::uint8_t { kDone, kAnswered, kBlocked };

[[nodiscard]] std::optional<AgentOutcome> agent_outcome_named(std::string_view word);

struct AgentEnding {
  AgentOutcome outcome = AgentOutcome::kDone;
  std::string summary;
  bool lacks_outcome = false;  // `finish` was called without one

  // AGENT_BLOCKED with the summary as its message.
  [[nodiscard]] Status status() const;
  // Of a task whose agent gives no output of its own.
  [[nodiscard]] Value output(std::size_t most_bytes = 12 * 1024) const;
};

// How to end, for an agent without the tool `finish`.
[[nodiscard]] std::string ending_prompt();

// By the last line "EZ-OUTCOME: WORD" that is not quoted; the summary is the rest. Done without such a line.
[[nodiscard]] AgentEnding read_agent_ending(std::string_view last_words);

}  // namespace ez::agents
