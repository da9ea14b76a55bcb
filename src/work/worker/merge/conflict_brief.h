// What the resolver, and then a person, is given about the two sides of a merge. Ours is the run's branch,
// theirs the task's work.
#pragma once

#include "worker/attempt/attempt.h"

namespace ez::agents {

struct MergedIntents {
  std::string text;       // empty: nothing is known
  bool recorded = false;  // calls of models go to or come from a cassette: it stays out of prompts
};
// What the tasks were asked for that changed these paths (none: any) in `ours` since the work began.
[[nodiscard]] MergedIntents merged_intents(const AttemptRequest& attempt, const Git& git,
                                           const std::string& ours, const std::vector<std::string>& paths);

// Adds both intents, both diffs and a proposal to a result that is a conflict: in short to its text, whole as
// artifacts.
[[nodiscard]] Status brief_person(const AttemptRequest& attempt, protocol::TaskResult& result);

}  // namespace ez::agents
