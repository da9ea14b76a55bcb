// What work items say of checks besides the task's own: the gate, the final check, and a repair
// (core/final_check.h). Each is called when the rest of the item is filled.
#pragma once

#include "base/result.h"
#include "core/run.h"
#include "engine/untrusted_flow.h"
#include "protocol/work_item.h"

namespace ez::engine {

// The gate of the workflow, if it has one, becomes a part of the merge's check. EXPRESSION_FAILED.
[[nodiscard]] Status add_gate(protocol::WorkItem& item, const core::Run& run, UntrustedFlow& flow);
// The item of a merge becomes that of the task's check on the final tree.
[[nodiscard]] Status make_final_check(protocol::WorkItem& item, const core::Run& run, const core::Task& task,
                                      UntrustedFlow& flow);
// The task's merge has broken other checks: its agent is told, and they have to pass with its own.
[[nodiscard]] Status add_broken_checks(protocol::WorkItem& item, const core::Run& run,
                                       const core::Task& task);

// For the comparison of tests on a merged tree: how that task's work was checked, if it is an agent's.
void add_agent_work(Value& all, const core::Run& run, const core::Task& task);

// Of a run that has a gate. For a goal also the requirements that hold, or will once the tasks `ahead` have
// landed.
[[nodiscard]] Result<std::string> gate_script(const core::Run& run, std::span<const std::uint32_t> ahead);

// A part of a script that runs several checks. A subshell that fails does not end every shell by itself.
[[nodiscard]] std::string check_step(const std::string& script);

}  // namespace ez::engine
