// Keeps secrets out of the repository.
#pragma once

#include "git/workspace/workspace.h"
#include "workplace/job/attempt_secrets.h"

namespace ez::agents {

// Looks at all that a commit of the workspace would add or change. Values are cut out of files; what has one
// in its name, or links to one, is removed. Nothing may run in the workspace meanwhile.
// SECRET_IN_WORK, with the names: it had to, and the tree may be committed now. Any other error: it may not.
[[nodiscard]] Status keep_secrets_out(const Workspace& workspace, const AttemptSecrets& secrets);

// Looks at what a snapshot of the workspace (empty: none) adds or changes: a service may have written after
// keep_secrets_out(). SECRET_IN_WORK: nobody may be shown it.
[[nodiscard]] Status refuse_secrets_in(const Workspace& workspace, const AttemptSecrets& secrets,
                                       const std::string& commit);

// The folder that holds a path of the tree, reached through no link; invalid when there is none.
[[nodiscard]] UniqueFd folder_holding(const std::string& tree, const std::string& path);

// Of one file or link below `tree`, which is reached through no link. Whether it held one.
[[nodiscard]] Result<bool> cut_secrets_from_path(const std::string& tree, const std::string& path,
                                                 const SecretMask& mask);

}  // namespace ez::agents
