// A workspace whose commands had secrets carries a mark. It is not used again for another attempt, and what a
// worker that died has left in it is not committed: nobody knows any more what to cut out of it.
#pragma once

#include <unistd.h>

#include <string>

#include "git/workspace/workspace.h"

namespace ez::agents {

[[nodiscard]] inline std::string secret_mark(const Workspace& workspace) {
  return workspace.root() + "/holds-secrets";
}

[[nodiscard]] inline bool holds_secrets(const Workspace& workspace) {
  return ::access(secret_mark(workspace).c_str(), F_OK) == 0;
}

// The sign-in tokens that its agent could read, one a line. What a worker that died has left is committed
// unless it holds one of them.
[[nodiscard]] inline std::string token_list(const Workspace& workspace) {
  return workspace.root() + "/sign-in-tokens";
}

}  // namespace ez::agents
