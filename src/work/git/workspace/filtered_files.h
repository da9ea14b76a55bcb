// Files that their owner's git passes through a filter, such as git-crypt's. No filter runs in a workspace,
// so ez's own commits have them in plain form. Git LFS is not meant: workspaces know it. Errors: GIT_FAILED.
#pragma once

#include <map>

#include "git/workspace/git.h"

namespace ez::agents {

// The name of the filter by path, for those of `paths` that have one in any of the trees or commits.
[[nodiscard]] Result<std::map<std::string, std::string>> filters_of(const Git& git,
                                                                    const std::vector<std::string>& paths,
                                                                    const std::vector<std::string>& trees);
// The filtered files that ez has written in the commits of `head` which `base` lacks.
[[nodiscard]] Result<std::vector<std::string>> plainly_committed(const Git& git, const std::string& base,
                                                                 const std::string& head);

}  // namespace ez::agents
