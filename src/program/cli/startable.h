// The registered version that a run starts from. Finding it takes run.start only.
#pragma once

#include "cli/workflow_file.h"

namespace ez::cli {

struct Startable {
  Value registered;                                         // {name, namespace, version}
  std::shared_ptr<const orchestration::Workflow> workflow;  // found by name: only name and inputs
};

// Whether the operand is a name, and no file has that name.
[[nodiscard]] bool names_registered_workflow(const std::string& operand);
// The newest version. Errors: IO_FAILED when there is none, as for a missing file.
[[nodiscard]] Result<Startable> find_by_name(Api& api, const std::string& name);

// As register_workflow(), in the namespace of `api`, but a file that is the newest version is not registered
// again. Whoever may not register gets an older version that equals the file, and `notes` says so.
[[nodiscard]] Result<Value> find_or_register(Api& api, const WorkflowFile& file, std::ostream& notes);

}  // namespace ez::cli
