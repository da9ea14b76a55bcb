// The project's own tests at a merge of a goal: what passed before the merge has to pass after it. Their
// command is looked for in the merged tree, so they count from the merge that brings them. They always run in
// a clean checkout.
//
// Threads: any number at once.
#pragma once

#include "checks/run/run_check.h"

namespace ez::agents {

struct ProjectTests {
  checks::CheckRun run;  // passes unless the merge does harm
  Value::List evidence;  // `project_tests` of docs/reference/worker-api.md
  Value::List passing;   // ids of the watched requirements whose tests have all passed
};

// The command that the goal was given, or else that of the commit; empty: it has no tests. GIT_FAILED.
[[nodiscard]] Result<std::string> suite_command(const protocol::WorkItem& item, const std::string& commit);

// For an item whose `goal.role` is "tests". `before`: the commit without the changes.
[[nodiscard]] ProjectTests check_project_tests(const Job& job, const std::string& commit,
                                               const std::string& before);

}  // namespace ez::agents
