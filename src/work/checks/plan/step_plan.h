// Which steps a work item's project has, and which files they cover. All as of the run's base commit.
//
// Threads: any.
#pragma once

#include "checks/plan/step.h"
#include "git/workspace/git.h"
#include "git/workspace/git_diff.h"
#include "protocol/work_item.h"

namespace ez::agents::checks {

struct StepPlan {
  std::string base;
  orchestration::Environment project;
  std::vector<ProjectStep> steps;  // in the order in which they run; without the suites
};

// False: its plan is empty. This needs no repository.
[[nodiscard]] bool may_have_steps(const protocol::WorkItem& item);
// The errors of described_for().
[[nodiscard]] Result<StepPlan> plan_steps(const protocol::WorkItem& item, const Git& git);

[[nodiscard]] std::vector<ProjectStep> plan_suites(const orchestration::Environment& project);
// Those that a job's `script` stands for. Empty: it is a script of its own.
[[nodiscard]] std::vector<ProjectStep> plan_suites(const protocol::WorkItem& item, const Git& git,
                                                   std::string_view script);

// A guess for a suite of the CI that cannot start here. Nullopt: there is none.
[[nodiscard]] std::optional<ProjectStep> plan_guess(const protocol::WorkItem& item, const Git& git,
                                                    const ProjectStep& suite);
// Whether later suites of its part may need what it leaves in the workspace.
[[nodiscard]] bool may_prepare(const ProjectStep& suite);

[[nodiscard]] std::string_view kind_name(const ProjectStep& step);
[[nodiscard]] bool is_due(const ProjectStep& step, const std::vector<Change>& changed);
[[nodiscard]] bool touches_part(const orchestration::ProjectPart& part, std::string_view path);
// Whether it is source in no part, or lies in a part that has at most a formatter.
[[nodiscard]] bool is_uncovered(const std::vector<orchestration::ProjectPart>& parts, std::string_view path);

}  // namespace ez::agents::checks
