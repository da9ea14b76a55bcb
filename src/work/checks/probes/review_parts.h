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
};

// Whether a change of that file can change what the project does.
[[nodiscard]] bool affects_behaviour(const WorkFile& file);
// `large`: in parts of twice the size, since each costs a conversation with a goal's description and design.
[[nodiscard]] Result<ReviewParts> review_parts(const Git& git, const ProtectedPaths& paths,
                                               const WorkChanges& changes, bool large = false);

}  // namespace ez::agents::checks
