// What a CI's commands find around them in a sandbox, so that they run as they are written.
#pragma once

#include "protocol/work_item.h"
#include "sandbox/sandbox.h"

namespace ez::agents {

// The file that the scripts of project/ci_job_script.h load.
void show_ci_job_file(const protocol::WorkItem& item, SandboxSpec& spec);
// The script, after a CI's variables and usual programs. Unchanged unless the item learns from its
// repository.
[[nodiscard]] std::string on_ci_machine(const protocol::WorkItem& item, const std::string& script,
                                        SandboxSpec& spec);

}  // namespace ez::agents
