// The changes of a history as people made them, and what their messages ask for. Errors: GIT_FAILED.
#pragma once

#include <string>
#include <vector>

#include "git/workspace/git.h"

namespace ez::evaluation {

inline constexpr std::size_t kMaxCommits = 5'000;
inline constexpr std::size_t kMaxBranchCommits = 10;  // a merge of more is not one task

struct PastChange {
  std::string commit;
  std::vector<std::string> parents;
  std::vector<std::string> outside;  // "^id" of the lines that its branch was merged into
};

// Along the first parents, newest first.
[[nodiscard]] Result<std::vector<PastChange>> line_of(const agents::Git& git, const std::string& tip,
                                                      const std::vector<std::string>& outside = {});
// The same for the branches that a merge brought.
[[nodiscard]] Result<std::vector<PastChange>> merged_by(const agents::Git& git, const PastChange& merge);
// Of the commits that it consists of, oldest first: at most kMaxBranchCommits + 1.
[[nodiscard]] Result<std::vector<std::string>> messages_of(const agents::Git& git, const PastChange& change);
// These and a merge's own message, without what leads to the commit: ids, trailers, pull request numbers.
[[nodiscard]] Result<std::string> request_of(const agents::Git& git, const PastChange& change,
                                             std::vector<std::string> messages);

}  // namespace ez::evaluation
