#include "jobs/stored_workflow.h"

#include "orchestration/file/parse.h"

namespace ez::jobs {

Result<std::shared_ptr<const orchestration::Workflow>> stored_workflow(const ApiRead& get, const Value& run) {
  EZ_ASSIGN(const Value stored, get("/v1/workflows/" + std::string(run.string_or("workflow", "")) +
                                    "?version=" + std::to_string(run.int_or("version", 0)) +
                                    "&namespace=" + std::string(run.string_or("namespace", "default"))));
  const orchestration::ParsedWorkflow parsed = orchestration::parse_workflow(stored.string_or("source", ""));
  if (parsed.ok()) return parsed.workflow;
  return Error(Code::WorkflowInvalid,
               "the workflow of " + std::string(run.string_or("id", "")) + " cannot be read");
}

}  // namespace ez::jobs
