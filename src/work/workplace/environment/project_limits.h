// The `limits` of a project's description, within what this worker allows. Threads: any.
#pragma once

#include "orchestration/file/environment.h"
#include "protocol/work_item.h"

namespace ez::agents {

// Of the machine, or of this container.
[[nodiscard]] std::int64_t usable_memory_mb();

// Changes the limits that the workflow has left at their defaults. Returns a line for each that was cut.
std::vector<std::string> apply_project_limits(const orchestration::Environment& described,
                                              protocol::SandboxLimits& limits);

// An installation gets the usual size even beside a small task, within what this worker allows.
[[nodiscard]] std::int64_t setup_disk_mb(const protocol::SandboxLimits& limits);

// For a command that has ended at a limit: a sentence that says how to raise it. Otherwise empty.
[[nodiscard]] std::string limit_advice(Code code, const protocol::SandboxLimits& limits);

}  // namespace ez::agents
