// The agent type exec: the item's `run_command`, with `bash -eo pipefail` (`sh -e` where there is no bash).
#pragma once

#include "runners/work/runner.h"

namespace ez::agents {

class ExecRunner final : public Runner {
 public:
  [[nodiscard]] Status work(const RunnerRequest& request, RunnerResponse& response) override;
};

// A script as a part of the work: its exit code is the task's. COMMAND_FAILED with "<what> with status N".
[[nodiscard]] Status run_work_script(Workplace& place, const std::string& script, const std::string& what,
                                     RunnerResponse& response);

}  // namespace ez::agents
