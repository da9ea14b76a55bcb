// What a work item is for. Workflows say that in forms which older workers can run too; a worker decodes them
// once (workplace/job/task_kinds.h).
#pragma once

#include <cstdint>
#include <string>
#include <variant>

namespace ez::protocol {

// Of a workflow that somebody wrote, or of a goal.
struct WorkflowTask {};

// An agent's task of `ez do`, or its merge.
struct ChangeTask {
  std::string list_command{};  // of `ez do --each`
};

// It lists what is left of such a job.
struct ListTask {
  std::string command;
  int round = 0;  // 0: before any work
  std::int64_t count_before = 0;
};

// The check of a job on the untouched tree.
struct BaselineTask {
  std::string check;
  std::string asked;
  bool has_script = false;  // of an older version, whose `run` starts the check itself
};

// `ez review`. The items of its checks and of its reviewer have this kind too.
struct ReviewTask {
  std::string commit{};
  std::string asked{};
  std::string described{};  // by a stranger, whose words excuse nothing
  bool of_stranger = false;
  bool without_reviewer = false;
  // At the end of `ez do --each`:
  std::string list_command{};
  std::string base{};
};

// `ez apply`: its base commit merges checked work into a person's branch.
struct ApplyTask {};

struct SetupTask {};
struct PreviewTask {};

using TaskKind = std::variant<WorkflowTask, ChangeTask, BaselineTask, ReviewTask, ApplyTask, SetupTask,
                              PreviewTask, ListTask>;

}  // namespace ez::protocol
