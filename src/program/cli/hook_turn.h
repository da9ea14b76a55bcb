// What a person's own agent has changed in one turn. The state at its prompt is a commit on no branch, named
// in the folder ez-turns of the git directory. Files, index and references are only read.
#pragma once

#include <optional>
#include <string>

#include "base/result.h"

namespace ez::cli {

struct TurnChange {
  std::string commit;   // its parent is the state at the prompt
  std::string request;  // the prompts
};

// A prompt during a turn, or soon after one that was interrupted, continues that turn.
[[nodiscard]] Status begin_hook_turn(const std::string& top, const std::string& session,
                                     const std::string& prompt);
// Nullopt: no file has changed, or the turn has ended before.
[[nodiscard]] Result<std::optional<TurnChange>> end_hook_turn(const std::string& top,
                                                              const std::string& session);

}  // namespace ez::cli
