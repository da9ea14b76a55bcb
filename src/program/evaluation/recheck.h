// Repeats the checks of a finished run on this machine. Nothing in the repository is changed.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "workplace/job/job.h"

namespace ez::evaluation {

struct Check {
  std::string task;
  std::string commit;     // the work
  std::string head;       // of the branch after the merge, as recorded
  std::string passed_on;  // where its check passed when it landed; empty: on that merge
  protocol::WorkItem work;
  std::string superseded_by;
  std::string requirement;  // its state, when `task` is the id of a goal's requirement
  std::string at;           // the commit whose tree is checked; empty: there is none
  std::string verdict;      // passed, failed, unchecked, missing
  std::string why;          // of failed and missing: "CODE: message"
  std::string code;
  std::optional<std::int64_t> exit_code;
  std::int64_t duration_ms = 0;
  std::string output;
  Value::List notes;  // what was excused
};

struct Place {
  std::string repository;
  std::string branch;
  std::string head;  // of what is tested; of the run's branch when tasks are validated, empty: it is gone
};

// `items`: as GET /v1/runs/{run}/checks lists them. `tasks`: empty for all. Errors: TASK_NOT_FOUND, and
// INVALID_ARGUMENT for an item that says `incomplete`.
[[nodiscard]] Result<std::vector<Check>> read_checks(const Value::List& items, const std::string& run,
                                                     const std::vector<std::string>& tasks);

// Sets each check's commit to that on which it passed, or marks it as missing from the branch.
[[nodiscard]] Status choose_own_commits(const std::string& run, std::int64_t created_ms, Place& place,
                                        std::vector<Check>& checks);
// Sets all of them to one commit. `at`: empty for the head of the run's branch. GIT_FAILED.
[[nodiscard]] Status choose_one_commit(const std::string& at, Place& place, std::vector<Check>& checks);

struct RecheckPorts {
  agents::Host host;
  agents::ArtifactPort& artifacts;
  const Cancellation& cancel;
  std::function<void(std::string_view)> on_output;  // may be empty
};
// Fills in the verdict. An error means that the check could not be run.
[[nodiscard]] Status recheck(const RecheckPorts& ports, const Place& place, Check& check);

}  // namespace ez::evaluation
