// The repository that `ez new` plans for: which one it is, and what the planner may see of it.
#pragma once

#include "cli/new_folder.h"
#include "cli/session.h"
#include "jobs/repository.h"
#include "planning/planner.h"

namespace ez::cli {

struct PlannedRepository {
  std::string place;             // that of --input repo=, or the one here: a path or an address; empty: none
  bool is_empty_folder = false;  // it becomes a repository when a run needs one
  planning::PlanRepository view;
  jobs::Repository facts;
};

// Copies the files of the commit that a run would begin with into the folder's tree(); what is not committed
// is never shown to a planner. REPOSITORY_INVALID and the like when one that is named, or that --run needs,
// cannot be read, unless a server may reach what this process cannot.
[[nodiscard]] Result<PlannedRepository> open_planned_repository(Session& session, const Arguments& arguments,
                                                                const PlanningFolder& folder);

// Makes tree() a repository of one commit, for the task of an agent that plans.
[[nodiscard]] Status commit_planning_tree(const PlanningFolder& folder);

}  // namespace ez::cli
