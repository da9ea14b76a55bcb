// The files of a workspace in which an agent is still at work, as a commit on no branch.
//
// WorkspaceManager::snapshot() writes in the tree and lets git read it by path, so a live process could lead
// it elsewhere with a link. This only reads, and follows no link. Edits of submodules and LFS files are left
// out. Bounds: 512 MiB of changed files. Threads: any.
#pragma once

#include "git/workspace/workspace.h"
#include "workplace/job/attempt_secrets.h"

namespace ez::agents {

// Sets `id` and `tree`, also where nothing is changed. SECRET_IN_WORK: nothing was stored.
[[nodiscard]] Result<Commit> live_snapshot(const Workspace& workspace, const AttemptSecrets& secrets);

}  // namespace ez::agents
