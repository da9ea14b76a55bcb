// All that is known, before a check runs, to decide its verdict.
//
// Threads: any.
#pragma once

#include "checks/run/run_check.h"

namespace ez::agents::checks {

// Where a check runs.
struct CheckedTree {
  const Git& git;
  const std::string& commit;
  const WorkspaceGround* ground;  // null: it has no environment
  const EnvironmentPlan* plan;    // likewise
  bool setup_failed;
  std::shared_ptr<const ToolView> tools = {};   // null: those that the commit asks for
  mutable std::optional<bool> names_task = {};  // once tree_names_task() has searched
};

struct VerdictKey {
  std::string subject;  // a digest of repository, tree, script and selected tests
  // Digests of all else that the sandbox gets, by their names for people: "tools", "variable CI".
  std::map<std::string, std::string> parts;
  std::string task;  // what the EZ_ variables and /ez say about the task; it counts for checks that read it
  bool is_complete = true;                // false: there is no outside_stamp()
  std::optional<std::string> shown = {};  // as in ResultOrigin
};

// The item as its commands and their keys get it: without the variables that only describe a review.
[[nodiscard]] protocol::WorkItem without_job_variables(protocol::WorkItem item);

// A stamp of the files of the machine that the script names. Nullopt: its verdicts are never reused, because
// it has a network or secrets, or names a pipe or a socket of the machine, or the host has no store.
[[nodiscard]] std::optional<std::string> outside_stamp(const Job& job, std::string_view script);

// Nullopt: the host has no store, or the tree cannot be read.
[[nodiscard]] std::optional<VerdictKey> verdict_key(const Job& job, const CheckedTree& tree,
                                                    const CheckCommand& command);

// Whether a file of the tree names a variable or path of VerdictKey::task; true when git cannot tell. This
// reads the whole tree.
[[nodiscard]] bool tree_names_task(const CheckedTree& tree);

}  // namespace ez::agents::checks
