// The files by which a repository steers an agent's program: instructions, hooks and settings. Whoever judges
// a change gets them as they were before it (ADR 281).
//
// Threads: any.
#pragma once

#include <span>

#include "git/workspace/git.h"

namespace ez::agents {

// For git, from the top of the tree.
[[nodiscard]] std::span<const std::string_view> instruction_globs();

struct JudgedTree {
  std::string commit;
  std::vector<std::string> restored;
};
// `commit` with the base's version of these files, and of those that they import, link to or run. `reads`:
// more patterns, of agent types. GIT_FAILED, IO_FAILED.
[[nodiscard]] Result<JudgedTree> with_steering_of(const Git& git, const std::string& base,
                                                  const std::string& commit, std::vector<std::string> reads);

}  // namespace ez::agents
