// Healer: shows fleet::Advisor the server once a second, four times when there are pools, and carries out
// what it decides. All of it is in the leader's memory and is learned again after a restart.
//
// Thread-safe; one thread of its own. What Ports names outlives stop().
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <mutex>
#include <thread>

#include "base/cancellation.h"
#include "base/clock.h"
#include "fleet/worker_guards.h"
#include "healing/dependencies.h"
#include "healing/machine_pool.h"
#include "healing/own_worker.h"
#include "telemetry/metrics.h"

namespace ez::engine {
class Engine;
}

namespace ez::healing {

class Healer {
 public:
  struct Ports {
    engine::Engine& engine;
    const models::Gateway& gateway;
    queue::Manager& brokers;
    telemetry::Registry& metrics;
    Clock& clock;
    std::string data;
    std::function<Value::List()> members{};  // of the cluster; must not block. Empty: a single server
    std::function<void(const std::string& type, const std::string& subject, const Value& data)> publish{};
  };

  Healer(Config config, Ports ports);
  ~Healer() { stop(); }
  // Before start(). `state` must not block, and is called until stop().
  void watch_own_worker(std::function<OwnWorker()> state) { own_worker_ = std::move(state); }
  void watch_backups(std::function<fleet::Finding()> state) { backups_ = std::move(state); }
  void watch_mirrors(std::function<std::map<std::string, Error>()> state) { mirrors_ = std::move(state); }
  // `worker_command`: `ez agent` on this machine, with its way to the server.
  void start(const std::vector<std::string>& worker_command);
  // While the server still listens, so that workers can give back what they hold. Idempotent.
  void stop();

  // Quick enough for an I/O thread. Beyond a bound between two looks, calls and ends are dropped.
  void heard(AgentId agent, std::int64_t wait_ms, bool heartbeat, const std::vector<fleet::AttemptEnd>& ends);
  void heard(const fleet::GuardReport& report);
  [[nodiscard]] fleet::Advice report(fleet::PoolReport report);
  [[nodiscard]] Value health() const;
  [[nodiscard]] Value::List pools() const;
  // Of this server and of the other members: their own workers that do not work.
  [[nodiscard]] std::vector<fleet::Finding> broken_workers() const;

 private:
  [[nodiscard]] std::int64_t now_ms() const { return ports_.clock.monotonic_us() / 1000; }
  [[nodiscard]] std::int64_t offset_ms() const { return ports_.clock.now_ms() - now_ms(); }
  [[nodiscard]] bool has_pools() const;
  [[nodiscard]] std::optional<fleet::Sight> see();
  [[nodiscard]] std::vector<CallGuardFigures> guards();  // the server's and its workers'
  void look_at_own_worker(fleet::Sight& sight);
  void look();
  void tell(const fleet::Finding& news);
  void collect_metrics();

  const Config config_;
  const Ports ports_;
  // The thread's:
  std::deque<MachinePool> machines_;
  fleet::Depletion disk_;
  bool any_aside_ = false;
  std::function<OwnWorker()> own_worker_;
  std::function<fleet::Finding()> backups_;
  std::function<std::map<std::string, Error>()> mirrors_;  // those that cannot be restored
  std::int64_t registered_ms_ = 0;                         // when the own worker was last seen so
  std::string unregistered_;                               // the problem, once it is one

  std::mutex inbox_mutex_;
  std::vector<fleet::AgentCall> calls_;
  std::vector<fleet::AttemptEnd> ends_;

  mutable std::mutex mutex_;
  fleet::Advisor advisor_;
  fleet::WorkerGuards worker_guards_;
  std::deque<Value> events_;  // the newest

  std::vector<telemetry::CollectHandle> collected_;
  Cancellation stop_;
  std::thread thread_;
};

}  // namespace ez::healing
