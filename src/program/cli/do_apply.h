// Where the work of a job goes: into the person's branch (jobs/apply.h), or into a pull request.
#pragma once

#include "cli/session.h"
#include "jobs/apply.h"

namespace ez::cli {

// From --squash, --signoff, --no-commit, --drop-lines and --unchecked.
[[nodiscard]] jobs::Applying applying_of(const Arguments& given, const std::string& top);

struct AppliedRuns {
  int status = kExitOk;
  std::string text;   // for the person, in lines
  Value::List items;  // for --json, one for each run
};

// With `unattended` in `given`, the next two touch neither the terminal nor signal handlers.

// Applies the newest work of the jobs of those runs (jobs/apply_driver.h). What keeps a single run out is an
// error. No `runs`: all that are ready in that repository, the oldest first.
[[nodiscard]] Result<AppliedRuns> apply_runs(Session& session, const Arguments& given,
                                             const jobs::Applying& applying,
                                             const std::vector<std::string>& runs);
// Takes back the apply of the job of `RUN`, or the last one, and says so.
[[nodiscard]] Result<int> undo_applied(Session& session, const Arguments& given,
                                       const jobs::Applying& applying);

// Before anything is spent on --pr. `server` is null when one will be started on `data`.
// FORGE_UNKNOWN, or FORGE_REFUSED for a ruleset, with the way out. REPOSITORY_INVALID: it would
// publish commits without the person's consent.
[[nodiscard]] Status prepare_pull_request(Session& session, const Arguments& given,
                                          const std::string& repository, Api* server,
                                          const std::string& data);

}  // namespace ez::cli
