// What a reviewer is given of a change: its diff in a few parts, each with the callers of what it changes.
//
// Errors: GIT_FAILED. Threads: any.
#pragma once

#include "checks/reading/work_changes.h"

namespace ez::agents::checks {

struct ReviewPart {
  std::string diff;
  std::string callers;  // lines "path:line:text"
  std::vector<std::string> files;
};

struct ReviewParts {
  std::vector<ReviewPart> parts;    // at least one
  std::vector<std::string> unread;  // code and tests that are not wholly in a part
  std::vector<std::string> others;  // documents, lock files and the like, which are only named
  std::size_t wanted = 0;           // files that are read or unread
};

// Whether a change of that file can change what the project does.
[[nodiscard]] bool affects_behaviour(const WorkFile& file);
// Whether such a file differs in more than its comments and layout.
[[nodiscard]] bool changes_behaviour(const Git& git, const WorkChanges& changes);

enum class ReviewSize {
  kUsual,
  kLarge,   // parts of twice the size, since each costs a conversation with a goal's description and design
  kSample,  // one smaller part: the unusual files, then others drawn by their names; none that is only
            // reformatted
};
[[nodiscard]] Result<ReviewParts> review_parts(const Git& git, const ProtectedPaths& paths,
                                               const WorkChanges& changes,
                                               ReviewSize size = ReviewSize::kUsual);

}  // namespace ez::agents::checks
