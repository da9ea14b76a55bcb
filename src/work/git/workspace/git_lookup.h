// Commits that this process knows to exist, for Git::commit_of(). Threads: any.
#pragma once

#include "git/workspace/git.h"

namespace ez::agents {

void remember_commit(const Git& git, const std::string& id);

}  // namespace ez::agents
