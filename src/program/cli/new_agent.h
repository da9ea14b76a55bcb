// A command-line agent as the planner of `ez new`: a goal runs until its plan waits for approval, on a
// private server in the planning folder. The person's own server sees nothing of it.
#pragma once

#include "cli/new_folder.h"
#include "cli/session.h"
#include "planning/planner.h"

namespace ez::cli {

struct PlanningAgent {
  std::string type;
  std::string model;        // empty: the type's
  std::string agents_file;  // empty: the built-in types
  std::string models_file;  // absolute; empty: the keys of the environment
};

// Errors: PLAN_INVALID, those of the planner's task, and of starting a server.
[[nodiscard]] Result<planning::Plan> plan_with_agent(Session& session, PlanningFolder& folder,
                                                     const PlanningAgent& agent,
                                                     const planning::PlanRequest& request,
                                                     const planning::Progress& progress);

}  // namespace ez::cli
