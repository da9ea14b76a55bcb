// `ez new` and POST /v1/plans: a goal whose first plan is made ahead of its run, as a workflow file.
#pragma once

#include "jobs/job.h"
#include "orchestration/file/definition.h"
#include "planning/goal_estimate.h"
#include "planning/planner.h"

namespace ez::jobs {

struct PlannedJob {
  std::string planner;
  planning::Plan plan;
  planning::Estimate estimate;
  std::string source;
  orchestration::goals::Goal goal;   // as its run begins
  orchestration::Workflow workflow;  // with a task for each step of that goal
};

using Planner = std::function<Result<planning::Plan>(const planning::PlanRequest&)>;

// `inputs`: as in Goal. What is wrong with the request is found before the planner is called.
[[nodiscard]] Result<PlannedJob> plan_job(planning::PlanRequest wanted,
                                          const std::vector<std::string>& inputs,
                                          const Repository& repository, const Planner& planner,
                                          const models::PriceTable& prices);

// The workflow in which the agent "type" or "type/model" makes such a plan. Its run then waits for an
// approval. `mistakes`: of its last plan, if any.
[[nodiscard]] Result<Job> planning_job(const planning::PlanRequest& wanted, const std::string& agent,
                                       const std::string& mistakes);

// As `ez new --json` and the API show it.
[[nodiscard]] Value plan_view(const PlannedJob& job);

}  // namespace ez::jobs
