// The check of `ez do` on the untouched tree: tells of tests that cannot work here before an agent is paid.
//
// Threads: of the Workplace.
#pragma once

#include "workplace/workplace.h"

namespace ez::agents::checks {

// Runs the item's command. COMMAND_FAILED also when every test lacks a server, which no work can change.
[[nodiscard]] ScriptEnd run_baseline(Workplace& place, std::vector<protocol::Remark>& remarks);
// Whether the item's check passed on that commit in the baseline that it depends on. Nullopt: not known.
[[nodiscard]] std::optional<bool> baseline_verdict(const protocol::WorkItem& item, const std::string& commit);

}  // namespace ez::agents::checks
