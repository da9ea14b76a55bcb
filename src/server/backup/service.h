// Service: the backups of a running server or leader, scheduled and requested, one at a time.
//
// Thread-safe; one thread of its own. What Ports names outlives stop(). At most four backups wait.
#pragma once

#include <condition_variable>
#include <deque>
#include <mutex>
#include <optional>
#include <thread>

#include "api/backups.h"
#include "backup/capture/capture.h"
#include "base/cancellation.h"
#include "config/options.h"
#include "fleet/health_board.h"
#include "security/audit.h"
#include "telemetry/metrics.h"

namespace ez::backup {

class Service final : public api::Backups {
 public:
  struct Ports {
    Source source;
    security::Audit& audit;
    telemetry::Registry& metrics;
    std::function<Status()> flush_audit{};
    std::function<Value::List()> members{};  // of a cluster; must not block
  };

  Service(config::BackupSchedule schedule, Ports ports)
      : schedule_(std::move(schedule)), ports_(std::move(ports)) {}
  ~Service() override { stop(); }

  // While the environment has the bucket's key. INVALID_ARGUMENT, IO_FAILED.
  [[nodiscard]] Status open();
  // Once the engine runs.
  void start();
  // Abandons a backup in progress. Before the engine stops; idempotent.
  void stop();

  Result<Value> request(const api::BackupRequest& wish, const Permit& permit) override;
  [[nodiscard]] Value status() const override;
  [[nodiscard]] fleet::Finding health() const;
  // Housekeeping removes things only while it owns this.
  [[nodiscard]] std::unique_lock<std::mutex> try_removing() { return {removing_, std::try_to_lock}; }

 private:
  struct Job {
    BackupOrder order;
    Location location;
    std::string key{};  // empty: that of the schedule
  };

  void work();
  void audit_restore() const;
  void read_location();
  [[nodiscard]] std::optional<Job> next_job();
  [[nodiscard]] Result<Manifest> run(const Job& job);
  void finish(const Job& job, const Result<Manifest>& taken);
  void collect_metrics();
  // With mutex_:
  [[nodiscard]] bool is_overdue() const;
  [[nodiscard]] bool awaits_upgrade() const;

  const config::BackupSchedule schedule_;
  const Ports ports_;
  std::optional<Location> location_;
  std::mutex removing_;

  mutable std::mutex mutex_;
  std::condition_variable wake_;
  std::deque<Job> jobs_;  // the first one runs
  std::deque<Value> ended_;
  Value::List listed_;
  Manifest newest_;  // of this source at the location; without its index
  std::string failure_;
  std::int64_t started_ms_ = 0, retry_at_ms_ = 0;
  bool has_upgrade_backup_ = false;

  std::vector<telemetry::CollectHandle> collected_;
  Cancellation stop_;
  std::jthread thread_;
};

}  // namespace ez::backup
