// How agents are told to state their outcome. Cassettes leave these texts out when they compare requests.
#pragma once

#include <string_view>

namespace ez {

// Describes `outcome` of the built-in agent's tool `finish`.
inline constexpr std::string_view kOutcomeChoices =
    "done: you did the task. answered: it was a question or needed no change, and the summary is the answer. "
    "blocked: you cannot complete it; the summary says what is in the way, no output is needed, and your "
    "files "
    "are kept but not merged.";

// A paragraph for all other agents. It holds no valid statement, since some of them print their prompt.
inline constexpr std::string_view kAsksForOutcome =
    "\n\nEnd your last message with the line `EZ-OUTCOME: WORD`. WORD is `done` if you did the task, "
    "`answered` "
    "if it was a question or needed no change, or `blocked` if you cannot complete it. If you are blocked, "
    "say "
    "above that line what is in the way; your files are then kept but not merged.";

}  // namespace ez
