// One round of review: each reviewer reads the diff, the task's text and the check's output, in a workspace
// of its own whose changes are thrown away.
#pragma once

#include <string>
#include <vector>

#include "checks/plan/colleagues.h"
#include "checks/reading/work_changes.h"
#include "workplace/job/job.h"

namespace ez::agents::checks {

struct ReviewRequest {
  const AskColleague& ask;
  const orchestration::ReviewRules& rules;
  const WorkChanges& changes;
  std::uint32_t round = 1;
  std::string check_output;
  std::vector<std::string> flags;               // of the protected check
  std::string earlier;                          // the findings of the round before
  std::vector<protocol::ArtifactRef> pictures;  // of acceptance, named "acceptance/FILE"
};

struct Review {
  std::vector<std::string> objecting;  // agent types
  std::vector<std::string> silent;     // gave no verdict, and why
  std::string findings;                // a line each, with its place
  Value::List verdicts;                // for the evidence
};

// What the reviewers cost and leave is added to `shares`. TASK_CANCELLED, GIT_FAILED.
[[nodiscard]] Result<Review> review_work(const Job& job, const ReviewRequest& request,
                                         protocol::TaskResult& shares);

}  // namespace ez::agents::checks
