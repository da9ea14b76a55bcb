// The question whether a job of `ez do` that has spent its budget may spend more (ADR 300).
#pragma once

#include <ostream>

#include "base/stop_signals.h"
#include "cli/session.h"

namespace ez::cli {

// Whether a person is at the terminal, and has not answered already with --budget or --yes.
[[nodiscard]] bool may_ask_for_budget(const Arguments& given);
// Prints a job's budget at its start; 0 is none. With --json, the run's view has it instead.
void say_job_budget(Session& session, const Arguments& given, std::int64_t budget_microusd);

// Takes the view of a run or of a task.
[[nodiscard]] bool has_budget_error(const Value& view);
// Takes a run's view with its tasks. Returns 0 unless it is a job that has stopped at its budget.
[[nodiscard]] std::int64_t budget_to_offer(const Value& run);

// Only "y" or "yes" agrees. A signal, a closed terminal and a background process decline, and it then prints
// the command that continues the job.
[[nodiscard]] bool ask_for_budget(std::ostream& out, StopSignals& signals, const Value& run);
// Returns the run to follow. It adds nothing if somebody else has continued a live run meanwhile.
[[nodiscard]] Result<std::string> grant_budget(Session& session, Api& api, const std::string& run);

}  // namespace ez::cli
