#include "jobs/watched_review.h"

#include "base/value_members.h"
#include "jobs/workflows.h"
#include "orchestration/review_job.h"

namespace ez::jobs {

Result<Job> watched_review_job(Request request, const Repository& repository, const std::string& name) {
  request.work = Review();
  EZ_ASSIGN(Job job, make_job(request, repository));
  job.workflow.set("name", name);
  set_within(job.workflow, "inputs", "trusted", Value::Map{{"type", "bool"}, {"default", false}});
  set_within(job.workflow, "inputs", orchestration::kDismissedFindings,
             Value::Map{{"type", "string"}, {"default", ""}});
  Value task = list_at(job.workflow, "tasks").front();
  set_within(task, "env", orchestration::kUntrustedCommit, "${{ inputs.trusted ? '' : inputs.commit }}");
  job.workflow.set("tasks", Value::List{task});
  return job;
}

Value watched_review_inputs() {
  Value inputs(Value::Map{{"repo", "${{ event.repository }}"}});
  for (const std::string name : {"base", "commit", "request", "trusted", "change", "dismissed"})
    inputs.set(name, "${{ event." + name + " }}");
  return inputs;
}

}  // namespace ez::jobs
