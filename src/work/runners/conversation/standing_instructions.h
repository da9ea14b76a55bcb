// What a repository tells agents (AGENTS.md and its kin, rules, skills), for whichever agent works in it.
// docs/agents/mcp.md lists the files.
#pragma once

#include "workplace/workplace.h"

namespace ez::agents {

struct StandingInstructions {
  std::string prompt;               // a section; empty: there is nothing to say
  std::vector<std::string> hidden;  // files that the task leaves out, but the agent would find by itself
};

// `reads`: patterns of the files that it finds by itself. INPUT_INVALID: a file that the task adds is not
// there.
[[nodiscard]] Result<StandingInstructions> standing_instructions(Workplace& place,
                                                                 const std::vector<std::string>& reads);

}  // namespace ez::agents
