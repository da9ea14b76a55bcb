// The check of work together with the person's branch: a run of its own.
#pragma once

#include "cli/session.h"

namespace ez::cli {

struct ChecksOfRun {
  std::vector<std::string> commands;
  bool are_of_project = false;  // ez found them for a job, and the person named none
};

// What the run of that view had to pass. VERIFY_FAILED if that cannot run outside of it.
[[nodiscard]] Result<ChecksOfRun> checks_of_run(Api& api, const Value& run);

// On `commit`, which merges the work of `runs`. VERIFY_FAILED; CALL_CANCELLED after a signal.
[[nodiscard]] Status check_merge_commit(Session& session, const Arguments& given, const std::string& top,
                                        const std::string& commit, const std::vector<std::string>& runs,
                                        const std::vector<std::string>& checks);

}  // namespace ez::cli
