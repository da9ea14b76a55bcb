// A way to settle a file that conflicts, made without a model, for a person to look at.
#pragma once

#include <array>

#include "git/workspace/git.h"

namespace ez::agents {

struct MergeProposal {
  std::string text;
  bool by_words = false;  // in every hunk; otherwise some have both sides whole, ours first
  std::string problem;    // why the rules would not take it; empty: they would
};
// `commits`: base, ours, theirs. Fails for a file that is large, binary, or missing on a side.
[[nodiscard]] Result<MergeProposal> propose_merge(const Git& git, const std::array<std::string, 3>& commits,
                                                  const std::string& path);

}  // namespace ez::agents
