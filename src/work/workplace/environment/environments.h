// Which prepared environment an attempt stands on: what its workflow asks for, or the repository's own file,
// or its lock files; made now when nobody has made it yet (environments/store.h). One that was made
// from another commit serves as long as nothing differs that its setup read (setup_inputs.h).
//
// Setup runs files of the repository, so it runs in a sandbox, without anything that the agent's phase has:
// no variables of the task, no keys, and only its own secrets. What was only guessed from lock files never
// stops a task: when it cannot be prepared, the work goes on without it and the log says why.
//
// Threads: any number at once.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "environments/host_record.h"
#include "environments/store.h"
#include "git/workspace/workspace.h"
#include "protocol/work_item.h"
#include "sandbox/process.h"
#include "sandbox/sandbox.h"
#include "workplace/environment/environment_plan.h"
#include "workplace/job/log_spool.h"

namespace ez::agents {

inline constexpr std::chrono::minutes kSetupLimit{60};
inline constexpr std::chrono::minutes kGuessLimit{15};            // of a setup that nobody asked for
inline constexpr std::chrono::minutes kGuessPause{60};            // before a guess that failed is tried again
inline constexpr std::uint64_t kEnvironmentBudget = 20ULL << 30;  // of all environments of one folder
inline constexpr std::size_t kMaxVariants = 8;  // of one key that are kept, besides those in use

class SecretPort;

struct EnvironmentNeed {
  bool certain = false;            // one whose fit is uncertain does not serve
  std::string preferred;           // the key of one that is taken if it serves
  SecretPort* secrets = nullptr;   // where a setup gets its own; null: there is no lease
  std::string failure;             // set by of(): why a setup that was guessed gave no environment
  bool tree_breaks_setup = false;  // set by of(): the same setup has worked on another tree, and fails here
  std::string lost_host;  // set by of(): the setup has failed without this host, which earlier ones reached
  SetupReport* report = nullptr;  // may be null
};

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
  // commit that the environment is for. Nullopt: it needs none. It is stale only for work that may fix
  // a setup that fails on that commit, never for a workspace that is read. ENVIRONMENT_FAILED,
  // REQUEST_INVALID, TASK_CANCELLED, IO_FAILED, DISK_FULL.
  [[nodiscard]] Result<std::optional<Prepared>> of(const protocol::WorkItem& item, WorkspaceRequest& request,
                                                   LogSpool& log, const Cancellation& cancel,
                                                   EnvironmentNeed* need = nullptr);

  [[nodiscard]] environments::EnvironmentStore& store() { return store_; }
  // Makes each anew that it is asked for. Before the first call of of().
  void set_renew(bool renew) { renew_ = renew; }
  // Likewise. The worker runs for the person with that data directory, whose checkouts it may use.
  void set_person(std::string data) { person_data_ = std::move(data); }
  [[nodiscard]] const std::string& person_data() const { return person_data_; }

 private:
  struct Search;
  struct FailedGuess {
    std::string key;
    std::vector<std::string> network;
    std::string commit;
    SetupInputs inputs;
    Error error;
    std::chrono::steady_clock::time_point at;
  };
  struct Try;
  [[nodiscard]] Result<std::optional<Try>> try_plan(const PlanSources& sources, const Cancellation& cancel,
                                                    const EnvironmentNeed& need);
  [[nodiscard]] Result<std::optional<Try>> best_try(PlanSources sources, const Cancellation& cancel,
                                                    const EnvironmentNeed& need);
  [[nodiscard]] FitVerdict fit_of(const std::string& folder, const Search& search) const;
  [[nodiscard]] std::optional<WorkspaceGround> find_variant(Search& search, std::vector<std::string> keys);
  [[nodiscard]] Result<WorkspaceGround> find_or_make(Search& search);
  [[nodiscard]] Status prepare(const Search& search, const std::string& folder);
  [[nodiscard]] Status install(const Search& search, const std::string& folder);
  // The error of a guessed setup that failed lately on the same inputs.
  [[nodiscard]] Status earlier_failure(const Search& search);

  const Sandbox& sandbox_;
  WorkspaceManager& workspaces_;
  environments::EnvironmentStore store_;
  bool renew_ = false;
  std::string person_data_;
  std::mutex mutex_;
  std::deque<std::shared_ptr<const FailedGuess>> failed_;  // the oldest first; shared with who compares them
  mutable environments::HostRecord hosts_;                 // of all setups
};

}  // namespace ez::agents
