// A command that runs in a sandbox of its own while the agent goes on. It ends with this object.
// Threads: one of its own; all calls come from the owner's.
#pragma once

#include <atomic>
#include <mutex>
#include <optional>
#include <set>
#include <thread>

#include "runners/llm/command_output.h"
#include "sandbox/port_relay.h"
#include "workplace/job/job.h"

namespace ez::agents {

class BackgroundProcess {
 public:
  // The job outlives it.
  BackgroundProcess(const Job& job, SandboxSpec spec);
  ~BackgroundProcess() { stop(); }

  // SIGTERM, and SIGKILL after the grace. On return all its processes are dead.
  void stop();
  // Null while it runs.
  [[nodiscard]] const Result<SandboxOutcome>* outcome() const { return ended_ ? &*outcome_ : nullptr; }
  // Process 1 of its sandbox; 0 when that does not run.
  [[nodiscard]] int process() const { return ended_ ? 0 : process_.load(); }
  // A port of its network that was opened since it began; 0: none.
  [[nodiscard]] int new_port() const;
  [[nodiscard]] std::int64_t seconds() const;
  [[nodiscard]] std::string take_output();

 private:
  const std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
  Cancellation stop_;
  std::mutex mutex_;  // guards output_
  CommandOutput output_;
  std::set<LocalPort> earlier_ports_;  // written before process_
  std::atomic<int> process_{0};
  std::optional<Result<SandboxOutcome>> outcome_;  // written before ended_
  std::atomic<bool> ended_{false};
  std::thread thread_;
};

}  // namespace ez::agents
