// What work items say of checks besides the task's own: the gate, the final check, and a repair
// (core/final_check.h). Each is called when the rest of the item is filled.
#pragma once

#include "base/result.h"
#include "core/run.h"
#include "protocol/work_item.h"

namespace ez::engine {

// The gate of the workflow, if it has one, becomes a part of the merge's check. EXPRESSION_FAILED.
[[nodiscard]] Status add_gate(protocol::WorkItem& item, const core::Run& run);
// The item of a merge becomes that of the task's check on the final tree.
[[nodiscard]] Status make_final_check(protocol::WorkItem& item, const core::Run& run, const core::Task& task);
// The task's merge has broken another check: its agent is told, and that check has to pass with its own.
[[nodiscard]] Status add_broken_check(protocol::WorkItem& item, const core::Run& run, const core::Task& task);

// INPUT_INVALID for untrusted text: quoting would not stop a script that hands its words to another shell.
[[nodiscard]] Status keep_from_shell(std::string_view text, std::string_view key);

}  // namespace ez::engine
