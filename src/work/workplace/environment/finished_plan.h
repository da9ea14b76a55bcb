// Adds to an environment's plan what a person's checkout has finished already (ADR 314).
//
// Threads: any.
#pragma once

#include "workplace/checkout/lender.h"
#include "workplace/environment/environment_plan.h"

namespace ez::agents {

// The check's command, in an item that runs a reviewer's scripts. Like an agent, it gets no compiler's cache.
inline constexpr const char* kCheckOfProbes = "EZ_CHECK";

// The plan has a checkout, and outlives `guess`, whose installers are shortened.
void plan_finished_work(const PlanSources& from, project::GuessSources& guess, EnvironmentPlan& plan);
// Likewise, what only the person's own change gets.
void plan_own_change(const PlanSources& from, const Lender& lender, EnvironmentPlan& plan);

// Whether the setup stands on one of the person's package caches.
[[nodiscard]] bool has_downloads(const EnvironmentPlan& plan);
// Changes when those caches gain or lose a package of the project.
[[nodiscard]] std::string stamp_of_downloads(const EnvironmentPlan& plan);

}  // namespace ez::agents
