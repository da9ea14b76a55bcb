// `files` of an environment: copies of committed examples, which no commit takes. The scripts run in the
// sandbox, where a link in the tree leads to nothing of the machine.
#pragma once

#include "git/workspace/workspace.h"
#include "protocol/work_item.h"
#include "workplace/environment/known_services.h"
#include "workplace/job/log_spool.h"

namespace ez::agents {

using ExampleFiles = std::vector<std::pair<std::string, std::string>>;  // a path, and its example

// Those that the workspace lacks, each with a command that prints the example as it was when the run began,
// plus the variables that only the change reads. From now on git ignores them there.
[[nodiscard]] Result<ExampleFiles> reserve_examples(const protocol::WorkItem& item, Workspace& workspace,
                                                    const ExampleFiles& wanted, LogSpool& log);
// Writes them, without the lines NAME=VALUE that lead to absent services.
[[nodiscard]] std::string copy_examples_script(const ExampleFiles& files, const AbsentServices& absent);
// Removes those that are still as they were written.
[[nodiscard]] std::string remove_examples_script(const ExampleFiles& files, const AbsentServices& absent);
// A line of .gitignore for this path alone.
[[nodiscard]] std::string ignore_pattern_of(const std::string& path);

}  // namespace ez::agents
