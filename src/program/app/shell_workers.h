// Gives each command that starts work on a background server its own tools and keys
// (ADR 230). A shell is one environment, with a worker process and a
// configuration of the gateway. Thread-safe.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <mutex>

#include "api/shells.h"
#include "app/run_accounts.h"
#include "config/options.h"
#include "engine/engine.h"
#include "healing/child_agent.h"
#include "models/gateway/gateway.h"

namespace ez::app {

class ShellWorkers final : public api::Shells, public core::Placement {
 public:
  static constexpr std::size_t kMaxShells = 16;  // beside the server's own
  static constexpr std::string_view kOwn = "local";
  using WorkerCommand =
      std::function<std::vector<std::string>(const config::ServeOptions&, const std::string& name)>;

  // Before the keys are taken out of this process's environment.
  ShellWorkers();
  // Before any worker runs. `options`: with the types that the server's own worker serves. Returns a notice
  // for the person.
  [[nodiscard]] std::string start(config::ServeOptions options, engine::Engine& engine,
                                  models::Gateway& gateway, WorkerCommand command);
  void stop();
  // Ends the workers that have had no run for `unused`.
  void sweep(std::chrono::milliseconds unused);

  // A request must hold it. An environment can run any program, so the API's token alone is not enough.
  [[nodiscard]] const std::string& key() const { return key_; }
  // On the engine's loop.
  [[nodiscard]] bool may_take(const core::State& state, const core::Agent& agent,
                              const core::Run& run) const override;
  // The new run gets the shell of the other. If no shell has those accounts any more, it is paused.
  void inherit(RunId origin, RunId derived);

  Result<std::string> attach(const Value& request) override;
  void bind(RunId run, std::string_view shell) override;
  [[nodiscard]] std::string shell_of(const core::State& state, RunId run) const override;
  [[nodiscard]] bool serves(std::string_view agent, std::string_view shell) const override;

 private:
  struct Shell {
    std::string identity;
    std::vector<std::string> types, shown;
    Accounts accounts;
    std::chrono::steady_clock::time_point used;
    std::unique_ptr<healing::ChildAgent> worker;  // null: the server's own
  };
  [[nodiscard]] std::string find(const Shell& wanted);
  [[nodiscard]] std::string free_name() const;
  // Both with mutex_. Empty: no shell has the accounts of that run.
  [[nodiscard]] std::string heir_of(RunId origin) const;
  void remember_ended(RunId run, const std::string& shell);
  [[nodiscard]] Status await_worker(const std::string& name, const Shell& shell, std::int64_t since_ms) const;

  const std::string key_, own_identity_;
  config::ServeOptions options_;
  engine::Engine* engine_ = nullptr;
  models::Gateway* gateway_ = nullptr;
  WorkerCommand command_;
  std::mutex changing_;       // held while a worker starts or stops
  bool stopped_ = false;      // guarded by changing_
  mutable std::mutex mutex_;  // guards all below; never held while the engine is asked
  std::map<std::string, Shell, std::less<>> shells_;
  std::map<RunId, std::string> runs_;
  std::map<RunId, std::string> ended_;  // the latest, with their shells; empty: of an earlier server
  std::map<RunId, RunId> held_;  // derived runs that wait for start() or their pause, with their origins
};

}  // namespace ez::app
