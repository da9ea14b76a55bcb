// The check of `ez do` on the untouched tree: tells of tests that cannot work here before an agent is paid.
//
// Threads: of the Workplace.
#pragma once

#include "workplace/workplace.h"

namespace ez::agents::checks {

struct Baseline {
  ScriptEnd end;  // COMMAND_FAILED: a suite cannot start and none works, or every test lacks a server
  std::string cause = "";  // why a suite cannot start, and the way out
  std::optional<Value> output = {};
  std::vector<Remark> remarks = {};
};

// `on_start`: when its workplace is ready.
[[nodiscard]] Baseline run_baseline(const Job& of_task, const protocol::BaselineTask& task,
                                    const std::string& commit, const std::function<void()>& on_start = {});
// A workflow of an older version has a script that runs the check.
[[nodiscard]] Baseline run_written_baseline(Workplace& place, const std::string& check);

// Of a baseline task that has ended before its check (running_baselines.h).
[[nodiscard]] Value running_baseline_output();
[[nodiscard]] bool is_baseline_running(const protocol::WorkItem& item);
// Whether the item's check passed on that commit in the baseline that it depends on. Nullopt: not known.
[[nodiscard]] std::optional<bool> baseline_verdict(const protocol::WorkItem& item, const std::string& commit);

}  // namespace ez::agents::checks
