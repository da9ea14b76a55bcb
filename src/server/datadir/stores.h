// What a server keeps in its data directory, opened together and looked after.
#pragma once

#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/result.h"
#include "datadir/integrity/inventory_keeper.h"
#include "log/log.h"
#include "queue/embedded/embedded_bus.h"
#include "security/crypto/keyring.h"
#include "security/security_file.h"
#include "storage/attempt_logs.h"
#include "storage/blob_store.h"
#include "storage/history.h"
#include "storage/retention.h"

namespace ez::datadir {

struct Stores {
  std::unique_ptr<InventoryKeeper> inventory;  // of a single server; ends after all the others
  std::unique_ptr<security::Keyring> keys;     // null: nothing is encrypted
  std::unique_ptr<log::Log> log;               // taken by the engine; holds the lock of the directory
  std::unique_ptr<storage::History> history;
  std::unique_ptr<storage::BlobStore> blobs;
  std::unique_ptr<storage::AttemptLogs> logs;
  std::unique_ptr<queue::EmbeddedBus> queue;  // over a log of its own
};

// Opens or creates everything below `data`, the log with its lock first. Errors: DATA_DIR_LOCKED,
// DATA_DIR_UNUSABLE, DATA_MISMATCH, LOG_DAMAGED and the other errors of the stores.
[[nodiscard]] Result<Stores> open_stores(const std::string& data, const security::SecurityFile& security_file,
                                         Clock& clock);

// The steps of that which the member of a cluster takes too. The projections are history, blobs and the logs
// of attempts, with the keys that `stores` has.
[[nodiscard]] Result<std::unique_ptr<security::Keyring>> configured_data_keys(
    const std::string& data, const security::SecurityFile& file);
[[nodiscard]] Status open_projections(const std::string& data, Clock& clock, Stores& stores);
[[nodiscard]] Status empty_uploads(const std::string& data);

// The keys that the data is encrypted with; null when it has none. Errors: those of the master key.
[[nodiscard]] Result<std::unique_ptr<security::Keyring>> existing_data_keys(const std::string& data);

// The housekeeping of one server: finished runs that need not be kept, blobs that nothing refers to, and the
// logs of the oldest finished runs when they take more than their share. Each step() does a bounded amount of
// work. Not thread-safe.
class Housekeeping {
 public:
  static constexpr std::int64_t kBlobGraceMs =
      24 * 3'600'000;  // longer than an attempt lives between upload and result
  static constexpr std::size_t kBlobsPerStep = 500;
  static constexpr std::size_t kRunsPerStep = 1'000;

  Housekeeping(std::string data, storage::History& history, storage::BlobStore& blobs,
               storage::AttemptLogs& logs, storage::Retention::Needed needed, Clock& clock,
               std::uint64_t log_budget_bytes = storage::AttemptLogLimits{}.total_bytes)
      : data_(std::move(data)),
        history_(history),
        blobs_(blobs),
        logs_(logs),
        needed_(std::move(needed)),
        clock_(clock),
        log_budget_(log_budget_bytes),
        retention_(history, blobs, logs) {}

  // True: there is more to do at once.
  bool step();
  // From the next step on. Any thread.
  void retain(std::vector<storage::RetentionRule> rules);

 private:
  bool remove_runs();
  bool collect_blobs();
  bool trim_logs();

  const std::string data_;
  storage::History& history_;
  storage::BlobStore& blobs_;
  storage::AttemptLogs& logs_;
  const storage::Retention::Needed needed_;
  Clock& clock_;
  const std::uint64_t log_budget_;
  storage::Retention retention_;
  std::mutex mutex_;
  std::vector<storage::RetentionRule> rules_;  // guarded by mutex_
};

}  // namespace ez::datadir
