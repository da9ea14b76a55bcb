// Where the work of a job goes: into the person's branch (jobs/apply.h), or into a pull request.
#pragma once

#include "cli/session.h"
#include "jobs/apply.h"

namespace ez::cli {

// Applies the run of that view, and says so. When the person's branch has moved, a run of `check` (empty:
// there is none), which reaches `network`, tries the merge first.
// An error in its place counts only then.
[[nodiscard]] Status apply_work(Session& session, const Arguments& given, jobs::Applying applying,
                                const Value& run, const Result<std::string>& check,
                                const std::vector<std::string>& network);

// Before anything is spent on --pr. `server` is null when one will be started on `data`.
// FORGE_UNKNOWN, or FORGE_REFUSED for a ruleset, with the way out.
[[nodiscard]] Status prepare_pull_request(Session& session, const std::string& repository, Api* server,
                                          const std::string& data);

}  // namespace ez::cli
