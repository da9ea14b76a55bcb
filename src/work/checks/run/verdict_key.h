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
  std::shared_ptr<const ToolView> tools = {};  // null: those that the commit asks for
};

struct VerdictKey {
  std::string content;  // tree, script, environment, tools, files, variables, sandbox, repository, namespace
  std::string task;  // what the EZ_ variables and /ez say about the task; it counts for checks that read it
};

// A stamp of the files of the machine that the script names. Nullopt: its verdicts are never reused, because
// it has a network or secrets, or names a pipe or a socket of the machine, or the host has no cache.
[[nodiscard]] std::optional<std::string> outside_stamp(const Job& job, std::string_view script);

// Nullopt: as above, or the tree cannot be read.
[[nodiscard]] std::optional<VerdictKey> verdict_key(const Job& job, const CheckedTree& tree,
                                                    const CheckCommand& command);

// Whether a file of the tree names a variable or path of VerdictKey::task; true when git cannot tell. This
// reads the whole tree.
[[nodiscard]] bool tree_names_task(const CheckedTree& tree);

}  // namespace ez::agents::checks
