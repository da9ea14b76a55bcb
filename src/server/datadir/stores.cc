#include "datadir/stores.h"

#include <algorithm>
#include <filesystem>
#include <vector>

#include "base/private_mode.h"
#include "cluster/member/backing.h"
#include "datadir/format/encrypted_log.h"
#include "secrets/master_key.h"
#include "security/crypto/private_file.h"
#include "telemetry/log.h"

namespace ez::datadir {
namespace fs = std::filesystem;

namespace {

using DataKeys = std::unique_ptr<security::Keyring>;
constexpr char kDataKeysFile[] = "/data.keys";

Result<DataKeys> open_data_keys(const std::string& data, const security::SecurityFile& file) {
  EZ_ASSIGN(auto master, secrets::open_master_key(file, data));
  return security::Keyring::open(data + kDataKeysFile, std::move(master));
}

}  // namespace

// A directory that has keys stays encrypted, also when the file does not mention it.
Result<DataKeys> configured_data_keys(const std::string& data, const security::SecurityFile& file) {
  const bool has_keys = !security::is_absent(data + kDataKeysFile);
  security::Section section = file.section("encryption");
  const bool wanted = section.flag("at_rest").value_or(has_keys);
  if (has_keys && !wanted)
    section.fail("at_rest", "cannot be switched off: this data directory is encrypted");
  EZ_TRY(section.done());
  if (!wanted) return DataKeys();
  if (!file.section("master_key").present())
    EZ_LOG(kWarning, "up", "the master key lies beside the data that it protects: set master_key");
  return open_data_keys(data, file);
}

Result<DataKeys> existing_data_keys(const std::string& data) {
  if (security::is_absent(data + kDataKeysFile)) return DataKeys();
  EZ_ASSIGN(const auto file, security::SecurityFile::load(data + "/security.yaml"));
  return open_data_keys(data, file);
}

Status open_projections(const std::string& data, Clock& clock, Stores& stores) {
  EZ_ASSIGN(stores.history, storage::History::open(data));
  EZ_ASSIGN(stores.blobs, storage::BlobStore::open(data, {}, clock));
  if (stores.keys) {
    stores.history->encrypt_with(*stores.keys);
    stores.blobs->encrypt_with(*stores.keys);
  }
  EZ_ASSIGN(stores.logs, storage::AttemptLogs::open(data, {}));
  return {};
}

Status empty_uploads(const std::string& data) {
  std::error_code failed;
  // Bodies that were under way when an earlier server ended.
  fs::remove_all(data + "/uploads", failed);
  fs::create_directory(data + "/uploads", failed);
  if (failed) return Error(Code::DataDirUnusable, "create " + data + "/uploads: " + failed.message());
  return {};
}

Result<Stores> open_stores(const std::string& data, const security::SecurityFile& security_file,
                           Clock& clock) {
  if (!security::is_absent(data + cluster::kMemberFile)) {
    return Error(Code::ClusterMismatch, data + " is the data directory of a member of a cluster",
                 "Start it with `ez up --cluster URL`, or call another member with --server.");
  }
  std::error_code failed;
  fs::create_directories(data, failed);
  if (failed) return Error(Code::DataDirUnusable, "create " + data + ": " + failed.message());
  if (!make_folder_private(data)) failed.assign(errno, std::generic_category());
  if (failed) return Error(Code::DataDirUnusable, "set the mode of " + data + ": " + failed.message());
  Stores stores;
  stores.inventory = std::make_unique<InventoryKeeper>(data, security_file);
  std::unique_ptr<log::Log> queue_log;
  const auto open_logs = [&](bool create) -> Status {
    if (!stores.log && (create || holds_log(data + "/log"))) {
      EZ_ASSIGN(stores.log, stores.inventory->open_log("log", {}));
    }
    if (!queue_log && (create || holds_log(data + "/queue"))) {
      EZ_ASSIGN(queue_log, stores.inventory->open_log("queue", queue::EmbeddedBus::log_options()));
    }
    return {};
  };
  // Nothing is made in the place of what is missing before the directory is known to be whole.
  EZ_TRY(open_logs(false));
  const bool fresh = !stores.log;
  EZ_TRY(stores.inventory->admit());
  EZ_TRY(open_logs(true));
  EZ_ASSIGN(stores.keys, configured_data_keys(data, security_file));
  stores.log = encrypted_log(std::move(stores.log), stores.keys.get(), "log");
  EZ_TRY(open_projections(data, clock, stores));
  queue_log = encrypted_log(std::move(queue_log), stores.keys.get(), "queue");
  EZ_ASSIGN(stores.queue, queue::EmbeddedBus::open(std::move(queue_log)));
  EZ_TRY(empty_uploads(data));
  stores.inventory->begin();
  EZ_LOG(kInfo, "up", "data directory opened", {"data", data}, {"fresh", fresh},
         {"log_last", stores.log->last_index().value});
  return stores;
}

// Blobs first: a run that takes over something of one that is removed now has until the next step to say so.
bool Housekeeping::step() {
  const bool more_blobs = collect_blobs(), more_logs = trim_logs();
  return remove_runs() || more_blobs || more_logs;
}

void Housekeeping::retain(std::vector<storage::RetentionRule> rules) {
  std::lock_guard lock(mutex_);
  rules_ = std::move(rules);
}

bool Housekeeping::remove_runs() {
  std::vector<storage::RetentionRule> rules;
  {
    std::lock_guard lock(mutex_);
    rules = rules_;
  }
  const auto removed = retention_.step(rules, clock_.now_ms(), needed_);
  if (!removed.ok()) {
    EZ_LOG(kWarning, "up", "finished runs are not removed", {"error", removed.error().to_string()});
    return false;
  }
  if (*removed > 0) EZ_LOG(kInfo, "up", "finished runs removed from history", {"runs", *removed});
  return *removed == storage::Retention::kRunsPerStep;
}

bool Housekeeping::collect_blobs() {
  const auto collected = blobs_.collect(clock_.now_ms(), kBlobGraceMs, kBlobsPerStep);
  if (!collected.ok()) {
    EZ_LOG(kDebug, "up", "blobs are not collected", {"error", collected.error().to_string()});
  } else if (collected->removed > 0) {
    EZ_LOG(kInfo, "up", "blobs without a reference removed", {"count", collected->removed},
           {"bytes", collected->freed_bytes});
  }
  return collected.ok() && collected->removed > 0;
}

// Appends are refused at the whole budget; from three quarters on the oldest finished runs lose their logs.
bool Housekeeping::trim_logs() {
  const std::uint64_t goal = log_budget_ / 4 * 3;
  if (logs_.stored_bytes() <= goal) return false;
  std::vector<RunId> runs;
  std::error_code failed;
  for (fs::directory_iterator shard(data_ + "/logs", failed), end; !failed && shard != end;
       shard.increment(failed)) {
    std::error_code inner;
    for (fs::directory_iterator run(shard->path(), inner); !inner && run != end; run.increment(inner)) {
      if (const auto id = parse_run_id(run->path().filename().string())) runs.push_back(*id);
    }
  }
  std::sort(runs.begin(), runs.end());
  std::size_t removed = 0;
  for (const RunId run : runs) {
    if (logs_.stored_bytes() <= goal || removed == kRunsPerStep) break;
    if (!history_.get(run).ok()) continue;  // still live
    if (logs_.remove_run(run).ok()) ++removed;
  }
  EZ_LOG(kWarning, "up", "logs of the oldest finished runs were removed to make room", {"runs", removed},
         {"bytes", logs_.stored_bytes()});
  return removed == kRunsPerStep;
}

}  // namespace ez::datadir
