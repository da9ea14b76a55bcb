// Where the branches of a run are, for commands that work on the server's machine.
#pragma once

#include <string>

#include "base/value.h"
#include "cli/session.h"
#include "config/repository_source.h"

namespace ez::cli {

// `run` has "repository" and "namespace". A path stays as it is. In a cluster the leader restores the mirror
// and stores what has changed in it, so a command that changes it calls this again before it reports success.
// REPOSITORY_INVALID, WRONG_STATE (this member does not lead), the errors of the server.
[[nodiscard]] Result<std::string> mirror_folder(Session& session, const Arguments& arguments,
                                                const Value& run);

}  // namespace ez::cli
