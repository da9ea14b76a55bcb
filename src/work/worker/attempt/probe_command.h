// The command /ez/probe in a reviewer's place. It hands scripts to this process as files, so it needs only a
// shell, and works with every kind of agent.
//
// Threads: one of its own, which calls `try_probe`.
#pragma once

#include <thread>

#include "checks/probes/reviewer.h"
#include "workplace/workplace.h"

namespace ez::agents {

class ProbeCommand {
 public:
  ProbeCommand() = default;
  ~ProbeCommand();  // ends a probe that still runs
  ProbeCommand(const ProbeCommand&) = delete;
  ProbeCommand& operator=(const ProbeCommand&) = delete;

  // Once. IO_FAILED, DISK_FULL.
  [[nodiscard]] Status offer(Workplace& place, const checks::TryProbe& try_probe);

 private:
  void serve(const std::string& ez_dir, const checks::TryProbe& try_probe) const;

  Cancellation stop_;
  std::jthread thread_;
};

}  // namespace ez::agents
