// What the tasks of a goal add to their work items. docs/reference/worker-api.md describes the member `goal`.
#pragma once

#include "core/state.h"
#include "engine/untrusted_flow.h"
#include "protocol/work_item.h"

namespace ez::engine {

// For the attempt of a step; nothing for any other task. Errors: those of rendering the description.
[[nodiscard]] Status add_goal(protocol::WorkItem& item, const core::Run& run, const core::Lease& lease,
                              UntrustedFlow& flow);

// The `goal` of the check that guards the project's own tests at a merge; null: the run has no such check.
[[nodiscard]] std::optional<protocol::GoalTests> project_tests_request(const core::Run& run);

// As check_item(), for a goal that has a task: what the check of any requirement is given, without the check.
[[nodiscard]] Result<protocol::WorkItem> requirement_item(const core::Run& run);

}  // namespace ez::engine
