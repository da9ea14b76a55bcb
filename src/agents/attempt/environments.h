// Which prepared environment an attempt stands on: what its workflow asks for, or the repository's own file,
// or its lock files; made now when nobody has made it yet (environments/store.h).
//
// Setup runs files of the repository, so it runs in a sandbox, without anything that the agent's phase has:
// no variables of the task, no keys. What was only guessed from lock files never stops a task: when it cannot
// be prepared, the work goes on without it and the log says why.
//
// Threads: any number at once.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>

#include "agents/attempt/environment_plan.h"
#include "agents/attempt/log_spool.h"
#include "agents/sandbox/process.h"
#include "agents/sandbox/sandbox.h"
#include "agents/workspace/workspace.h"
#include "environments/store.h"
#include "protocol/work_item.h"

namespace ez::agents {

inline constexpr std::chrono::minutes kSetupLimit{60};
inline constexpr std::chrono::minutes kGuessLimit{15};            // of a setup that nobody asked for
inline constexpr std::chrono::minutes kGuessPause{60};            // before a guess that failed is tried again
inline constexpr std::uint64_t kEnvironmentBudget = 20ULL << 30;  // of all environments of one folder
inline constexpr std::size_t kMaxSetupText = 1'600;               // of what a failed setup printed, its end

class Environments {
 public:
  // What an attempt gets of one.
  struct Prepared {
    WorkspaceGround ground;
    EnvironmentPlan plan;
  };
  // Both outlive it. `root`: on the file system of the workspaces.
  Environments(const Sandbox& sandbox, WorkspaceManager& workspaces, const std::string& root);

  // For a workspace that will be made by that request, which gets the repository that was opened and the
  // commit that the environment is for. Nullopt: it needs none. ENVIRONMENT_FAILED, REQUEST_INVALID,
  // TASK_CANCELLED, IO_FAILED, DISK_FULL.
  [[nodiscard]] Result<std::optional<Prepared>> of(const protocol::WorkItem& item, WorkspaceRequest& request,
                                                   LogSpool& log, const Cancellation& cancel);

  [[nodiscard]] environments::EnvironmentStore& store() { return store_; }
  // Makes each anew that it is asked for. Before the first call of of().
  void set_renew(bool renew) { renew_ = renew; }

 private:
  [[nodiscard]] Status prepare(const EnvironmentPlan& plan, const protocol::WorkItem& item,
                               const std::string& commit, const std::string& folder, LogSpool& log,
                               const Cancellation& cancel);
  [[nodiscard]] Status run_scripts(const EnvironmentPlan& plan, const std::function<SandboxSpec()>& make_spec,
                                   LogSpool& log, const Cancellation& cancel) const;
  [[nodiscard]] bool failed_lately(const std::string& key);

  const Sandbox& sandbox_;
  WorkspaceManager& workspaces_;
  environments::EnvironmentStore store_;
  bool renew_ = false;
  std::mutex mutex_;
  std::map<std::string, std::chrono::steady_clock::time_point> failed_;  // guesses, by key
};

}  // namespace ez::agents
