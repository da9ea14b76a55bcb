// Sets the times of a workspace's files, so that the outputs of a build in the checkout count as up to date
// only for sources with the same contents (ADR 314).
//
// Threads: of the workspace.
#pragma once

#include "git/workspace/workspace.h"

namespace ez::agents {

// A file that equals the one in `top` gets the time of that one's last change; any other gets the present
// time, and is returned. Nullopt: the tree is too large or cannot be compared, and no output may be trusted.
[[nodiscard]] std::optional<std::vector<std::string>> take_file_times(const Workspace& workspace,
                                                                      const std::string& top);

}  // namespace ez::agents
