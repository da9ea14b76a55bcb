// A prompt or a script may name the repository by its path on this machine (`${{ inputs.repo }}`). Inside a
// sandbox that path leads to the workspace, so that who works there works in the right place.
//
// Threads: any; the workspace belongs to the caller.
#pragma once

#include <string>
#include <vector>

#include "git/workspace/workspace.h"
#include "sandbox/sandbox.h"

namespace ez::agents {

// For a path in the folders that the sandbox has as /tmp and /home/ez: the link in there. Nothing of them is
// trusted: no link is followed, what is there already stays.
void link_repository_path(const Workspace& workspace);

// For all other paths, where nothing that the sandbox shows is in the way. `shown`: Sandbox::read_only().
void show_repository_path(const Workspace& workspace, const std::vector<std::string>& shown,
                          SandboxSpec& spec);

// Lets an absolute path lead to /workspace. False: something else of the sandbox is in the way.
bool link_to_workspace(const std::string& path, const std::vector<std::string>& shown, SandboxSpec& spec);

}  // namespace ez::agents
