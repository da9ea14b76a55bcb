// Which landings of a branch are reverted: by the messages that git and the forges write, or by an exact undo
// of their files. A revert that was itself reverted does not count. Pure.
#pragma once

#include "teamwork/outcomes/mainline.h"

namespace ez::teamwork {

// The landings of one pull request; a rebase merge has several.
struct LandedSpan {
  std::size_t first = 0;
  std::size_t last = 0;
  std::int64_t number = 0;
};

struct RevertState {
  bool is_revert = false;
  std::string reverted_by;  // a commit; empty: the landing stands
};

// One for each landing. `known`: pull requests that the messages may not name.
[[nodiscard]] std::vector<RevertState> find_reverts(const Mainline& line,
                                                    const std::vector<LandedSpan>& known);

}  // namespace ez::teamwork
