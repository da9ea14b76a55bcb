#include "orchestration/file/implied_job.h"

#include <algorithm>

#include "orchestration/baseline.h"
#include "orchestration/publishing.h"
#include "orchestration/review_job.h"

namespace ez::orchestration {
namespace {

// As released. It does not follow later changes to the prompt.
constexpr std::string_view kReleasedIssuePrompt =
    "${{ inputs.title }}\n\n${{ inputs.body }}\n\nResolve the issue above in this repository.";

bool resolves_issue(const Task& task) {
  return task.id == "change" && task.prompt && task.prompt->source() == kReleasedIssuePrompt;
}

}  // namespace

JobRecord implied_job(const Workflow& workflow) {
  const JobRecord named = read_job_record({}, workflow.name);
  if (named.kind != JobKind::kNone || workflow.tasks.empty() || !workflow.goal.is_null()) return named;
  const Task& first = workflow.tasks.front();
  if (workflow.tasks.size() == 1 && is_review_task(first) &&
      std::ranges::count(workflow.inputs, "trusted", &Input::name) > 0)
    return {JobKind::kReview};
  if (workflow.publish.is_null() || first.id != kBaselineTask) return {};
  if (workflow.tasks.size() > 1 && resolves_issue(workflow.tasks[1])) return {JobKind::kChange, true};
  const bool follows_job =
      workflow.name == kFollowWorkflow && first.run && first.run->source().starts_with(kBaselineMark);
  return {follows_job ? JobKind::kChange : JobKind::kNone};
}

}  // namespace ez::orchestration
