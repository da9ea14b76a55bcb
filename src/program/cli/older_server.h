// Starts a job on a server that does not know all keys of its workflow.
#pragma once

#include <optional>
#include <ostream>

#include "cli/workflow_file.h"

namespace ez::cli {

// The job without the defaults that `refusal` names, each with a note. Nullopt: it names none.
[[nodiscard]] std::optional<WorkflowFile> for_older_server(WorkflowFile job, const Error& refusal,
                                                           std::ostream& notes);

}  // namespace ez::cli
