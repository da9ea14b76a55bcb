// How one life of a command-line agent ended, by what it said of itself and its exit status. Pure.
//
// In this order: a limit of the account that it works with; a refusal of our gateway, by the code in its
// words; a failure that it reports; a question to somebody; a good end. Whether the work is good is not said
// here: the task's check decides that.
#pragma once

#include <cstdint>
#include <string>

#include "base/result.h"
#include "runners/programs/cli_events.h"

namespace ez::agents {

struct CliLife {
  const CliReport& report;
  bool ends_by_exit = false;  // CliEvents::ends_by_exit()
  std::uint64_t unreadable_lines = 0;
  int exit_code = 0;
  bool lingered = false;    // it was stopped because it lived on after its result
  std::string errors{};     // the end of its standard error
  bool is_checked = false;  // the task has a `verify`
  bool has_answer = false;  // it wrote the task's output: then its last words are none of its answer
};

struct CliVerdict {
  Status status;
  bool final = false;                 // no retry mends it
  std::int64_t limited_until_ms = 0;  // with AGENT_LIMIT_REACHED
  std::string note;                   // for the log; may be empty
};

[[nodiscard]] CliVerdict judge_cli_life(const CliLife& life, std::int64_t now_ms);

}  // namespace ez::agents
