// Jobs: the tasks of a goal on a starter (ADR 340). A job continues the planner's conversation and writes its
// own tests, so its requirements have no check step. judging.h follows its merge. Pure.
#pragma once

#include "orchestration/goal/plan_edit.h"

namespace ez::orchestration::goals {

inline constexpr std::string_view kAddJobEdit = "add_job";

[[nodiscard]] bool has_jobs(const Goal& goal);
[[nodiscard]] Error refused_without_jobs();

[[nodiscard]] Result<std::string> add_job(const PlanEdit& edit);
// For an add_requirement with `example`, which an earlier run has left.
[[nodiscard]] Status take_over_from_job(const PlanEdit& edit, Requirement& requirement);
// Before work is added. A task that has a requirement of a job is one too.
void prepare_job(const Goal& goal, Step& task);
// When that job is done.
void take_own_tests(const Goal& goal, const Step& job, Requirement& requirement);

// It writes one of ez's own starters, whose tests run while the jobs are typed.
[[nodiscard]] bool is_checked_beside_jobs(const Goal& goal, const Step& step);
void begin_baseline(Goal& goal, const std::string& commit);

}  // namespace ez::orchestration::goals
