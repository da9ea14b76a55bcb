// Runs whose workflow the server writes itself: goals and jobs.
#pragma once

#include <set>

#include "api/run_starts.h"
#include "base/fields.h"
#include "core/stored_workflow.h"
#include "planning/goal_workflow.h"

namespace ez::api {

struct GeneratedRun {
  std::string name;  // of the workflow, whose only input is `repo`
  Request request;   // its query and headers
  Value start;       // the body of POST /v1/runs, without workflow and version
  // From read_state():
  core::WorkflowVersions versions;
  std::set<std::string> served;  // the types of the registered workers
  std::int64_t last_worker_ms = 0;

  // Checks that the caller may register the workflow.
  [[nodiscard]] Status admit(const Request& given, Deferred& answer);
  // On the engine's loop.
  void read_state(const core::State& state);
};

void read_cost_budget(Fields& fields, planning::GoalRequest& goal);
// Adds what the repository says: its recorded requirements, its tests unless some are named, and what they
// need. Nullopt: the server has no working tree of it.
[[nodiscard]] Result<std::optional<planning::Project>> look_at_repository(const Services& services,
                                                                          const std::string& repository,
                                                                          planning::GoalRequest& goal);
// Sets the planner when none is named. AGENT_TYPE_UNKNOWN.
[[nodiscard]] Status choose_agents(const Services& services, const std::set<std::string>& served,
                                   planning::GoalRequest& goal);
// The goal's workflow, if its budget pays for a plan.
[[nodiscard]] Result<planning::GoalWorkflow> affordable_goal(const Services& services,
                                                             const planning::GoalRequest& goal);
// Its own workers may not have registered yet.
[[nodiscard]] bool has_just_started(const Context& context);

// REQUEST_INVALID.
[[nodiscard]] Result<orchestration::Workflow> parse_generated(const std::string& source);
// Answers with `view`, to which it adds `run` and `created`.
[[nodiscard]] Status start_generated(Context& context, const DeferredPtr& answer,
                                     const std::shared_ptr<const GeneratedRun>& run,
                                     const std::string& source, const Value& view);

void add_job_routes(Router& router, Context& context);

}  // namespace ez::api
