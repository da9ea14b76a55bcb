// Step: what commands find below /ez: the task's inputs, the results of its dependencies, the workflow's
// files, and empty folders for its output and artifacts.
#pragma once

#include "workplace/job/job.h"

namespace ez::agents {

inline constexpr std::size_t kMaxEnvironmentBytes = 64 * 1024;  // of one variable; the kernel allows 128 KiB
inline constexpr std::size_t kMaxAllEnvironmentBytes = 1024 * 1024;  // of a task's variables together

struct InputsRequest {
  const Workspace& workspace;
  std::string ez_dir;  // the folder of the machine that they are written to
};

// INPUT_INVALID: the item's variables are too large for a command.
[[nodiscard]] Status check_variables(const protocol::WorkItem& item);
[[nodiscard]] Status write_inputs(const Job& job, const InputsRequest& request);
// Adds their mounts and variables to a command.
void show_inputs(const Job& job, const InputsRequest& request, SandboxSpec& spec);

}  // namespace ez::agents
