// Starts a job on a server that does not know all keys of its workflow.
#pragma once

#include <ostream>

#include "cli/workflow_file.h"

namespace ez::cli {

// The job without the defaults that `refusal` names, each with a note. An error if it names none.
Result<WorkflowFile> for_older_server(WorkflowFile job, const Error& refusal, std::ostream& notes);

}  // namespace ez::cli
