// Observes a setup in its workspace, from the checkout to the end of its last script.
//
// Threads: apply() from any; the rest from one.
#pragma once

#include <chrono>
#include <cstdint>
#include <mutex>
#include <string>

#include "environments/read_watch.h"
#include "workplace/environment/environment_plan.h"
#include "workplace/environment/setup_inputs.h"

namespace ez::agents {

class SetupWatch {
 public:
  // Both outlive it.
  SetupWatch(const Workspace& place, const EnvironmentPlan& plan);

  // For each command of the setup, after its mounts and limits are there.
  void apply(SandboxSpec& spec);
  // While the plan's build runs, whose tool follows the sources itself.
  void set_paused(bool paused) { watch_.set_paused(paused); }
  // Once. The log gets what was read.
  [[nodiscard]] SetupInputs finish(LogSpool& log);

 private:
  [[nodiscard]] Status check_disk(std::int64_t limit_mb);

  const Workspace& place_;
  const EnvironmentPlan& plan_;
  const std::string head_;  // a copy of the worktree's HEAD that only the setup's own git reads
  environments::ReadWatch watch_;
  std::mutex mutex_;  // guards what follows
  std::chrono::steady_clock::time_point next_measure_;
};

}  // namespace ez::agents
