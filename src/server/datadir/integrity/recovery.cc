#include "datadir/integrity/recovery.h"

#include <algorithm>
#include <filesystem>

#include "datadir/integrity/examination.h"
#include "datadir/integrity/looking.h"
#include "datadir/integrity/recorded_runs.h"
#include "engine/run_blobs.h"
#include "git/mirror/bare.h"
#include "log/disk_posix.h"
#include "log/local_log.h"
#include "queue/embedded/embedded_bus.h"
#include "security/crypto/private_file.h"
#include "storage/blob_store.h"
#include "storage/files.h"
#include "storage/history.h"

namespace ez::datadir {
namespace {

// What is set aside may show another loss: a damaged mirror, then the commits that only it had.
constexpr int kRecoveryRounds = 4;

class Recoverer {
 public:
  Recoverer(const Examination& exam, const std::string& folder) : exam_(exam), folder_(folder) {}

  Status run() {
    {
      EZ_ASSIGN(const auto lock, log::posix_disk().lock_existing(exam_.path("log/LOCK")));
      EZ_TRY(accept_faults());
    }
    Inventory next;
    EZ_ASSIGN(next.stores["log"], make_log("log", {}));
    EZ_ASSIGN(next.stores["queue"], make_log("queue", queue::EmbeddedBus::log_options()));
    std::map<std::string, std::vector<std::string>> blobs;  // by owner
    EZ_ASSIGN(const RecordedRuns recorded,
              read_recorded_runs(exam_.data, exam_.data_keys.get(), [&blobs](const core::Run& run, bool) {
                if (auto named = engine::blobs_of(run); !named.empty())
                  blobs["run/" + to_text(run.id)] = std::move(named);
              }));
    for (const auto& [owner, sha256] : recorded.workflow_files) blobs[owner].push_back(sha256);
    EZ_ASSIGN(const auto lock, log::posix_disk().lock(exam_.path("log/LOCK")));
    EZ_TRY(fit_history(recorded, next.position("log")));
    EZ_TRY(fit_references(blobs));
    for (const auto& [run, folder] : attempt_log_folders(exam_.data)) {
      if (run.value >= recorded.next_run) EZ_TRY(set_aside(folder));
    }
    // They know runs by their numbers.
    if (std::ranges::count(exam_.faults, "log", &Fault::subject) > 0) {
      for (const char* name : {"notices.db", "telemetry.db"}) EZ_TRY(set_aside(name));
    }
    next.stores.merge(take_inventory(exam_.data, exam_.found.usual, Look::kAll).stores);
    next.usual = exam_.found.usual;
    next.stopped = true;
    next.since_ms = exam_.noted ? exam_.noted->since_ms : system_clock().now_ms();
    return write_inventory(exam_.data, next);
  }

 private:
  Status accept_faults() {
    std::set<std::string, std::less<>> accepted = exam_.accepted;
    for (const Fault& fault : exam_.faults) {
      for (const std::string& name : fault.aside) EZ_TRY(set_aside(name));
      accepted.insert(fault.accepted.begin(), fault.accepted.end());
    }
    if (accepted.size() == exam_.accepted.size()) return {};
    return security::replace_private_file(exam_.path(kAcceptedLossesFile),
                                          agents::join_lines({accepted.begin(), accepted.end()}));
  }

  Result<std::string> place_aside(const std::string& name) const {
    std::string target = folder_ + "/" + name;
    while (!security::is_absent(target)) target += "~";
    EZ_TRY(storage::make_folders(target.substr(0, target.rfind('/'))));
    return target;
  }

  Status set_aside(const std::string& name) const {
    if (name.ends_with(".db")) {
      for (const char* journal : {"-shm", "-wal"}) EZ_TRY(set_aside(name + journal));
    }
    const std::string source = exam_.path(name);
    if (security::is_absent(source)) return {};
    EZ_ASSIGN(const std::string target, place_aside(name));
    std::error_code failed;
    std::filesystem::rename(source, target, failed);
    if (failed == std::errc::cross_device_link || failed == std::errc::device_or_resource_busy) {
      std::filesystem::copy(source, target, std::filesystem::copy_options::recursive, failed);
      if (!failed) std::filesystem::remove_all(source, failed);
      if (failed == std::errc::device_or_resource_busy) failed.clear();  // a mount point stays, empty
    }
    return failed ? Status(storage::file_error("set aside", source, failed.value())) : Status();
  }

  Result<StoreMark> make_log(const std::string& name, const log::LocalLogOptions& options) const {
    log::OpenReport report;
    EZ_TRY(log::open_local_log(log::posix_disk(), exam_.path(name), options, &report));
    return StoreMark{std::to_string(report.log_id), static_cast<std::int64_t>(report.last_index.value)};
  }

  Status fit_history(const RecordedRuns& recorded, std::int64_t log_end) const {
    EZ_ASSIGN(auto history, storage::History::open(exam_.data));
    const auto position = static_cast<std::int64_t>(history->position().value);
    const std::int64_t oldest = oldest_log_snapshot(exam_.data);
    if (recorded.strays.empty() && position >= oldest && position <= log_end) return {};
    EZ_ASSIGN(const auto database,
              storage::Database::open(exam_.path("history.db"), storage::Database::Mode::kReadWrite,
                                      Code::HistoryFailed));
    if (!recorded.strays.empty()) {
      EZ_ASSIGN(const std::string copy, place_aside("history.db"));
      EZ_ASSIGN(storage::Statement keep, database->prepare("VACUUM INTO ?"));
      EZ_TRY(keep.bind(1, std::string_view(copy)).run());
      EZ_TRY(history->remove(recorded.strays));
    }
    // The next start takes again what the log has, in case the history was that of another one.
    EZ_ASSIGN(storage::Statement move, database->prepare("UPDATE position SET applied=?"));
    return move.bind(1, oldest).run();
  }

  Status fit_references(std::map<std::string, std::vector<std::string>>& blobs) const {
    const auto is_lost = [this](std::string_view sha256) {
      return security::is_absent(exam_.path(blob_file_name(sha256)));
    };
    EZ_ASSIGN(const auto store, storage::BlobStore::open(exam_.data, {}, system_clock()));
    for (auto& [owner, named] : blobs) {
      std::erase_if(named, is_lost);
      EZ_TRY(store->add_refs(owner, named));
    }
    EZ_TRY(store->trust_references());
    EZ_ASSIGN(const auto database,
              storage::Database::open(exam_.path("blobs.db"), storage::Database::Mode::kReadWrite,
                                      Code::BlobReferencesFailed));
    std::vector<std::string> lost;
    EZ_TRY(
        each_database_row(*database, "SELECT DISTINCT sha256 FROM refs", [&](const storage::Statement& row) {
          if (is_lost(row.text(0))) lost.emplace_back(row.text(0));
        }));
    EZ_ASSIGN(storage::Transaction transaction, storage::Transaction::begin(*database));
    EZ_ASSIGN(storage::Statement erase, database->prepare("DELETE FROM refs WHERE sha256=?"));
    for (const std::string& sha256 : lost) EZ_TRY(erase.bind(1, std::string_view(sha256)).run());
    return transaction.commit();
  }

  const Examination& exam_;
  const std::string& folder_;
};

Status check_recoverable(const Examination& exam) {
  if (exam.is_member) {
    return Error(Code::ClusterMismatch, exam.data + " is the data directory of a member of a cluster",
                 "Start the member with an empty --data: it reads what it needs from the cluster.");
  }
  if (exam.server_runs)
    return Error(Code::DataDirLocked, "a server runs on " + exam.data, "Stop it first: ez down");
  for (const Fault& fault : exam.faults) {
    if (!fault.only_way.empty()) return Error(Code::DataMismatch, fault.text, fault.only_way);
  }
  if (exam.is_readable) return {};
  return Error(Code::MasterKeyInvalid, exam.data + " is encrypted, and its master key is not at hand",
               "Give the server's file with --security, and what that file names.");
}

}  // namespace

Result<storage::Recovery> recover_data(const std::string& data, const std::string& security_file,
                                       bool apply) {
  std::string stamp = format_time(system_clock().now_ms());
  std::erase(stamp, ':');
  const std::string folder = data + "/set-aside/" + stamp;
  storage::Recovery recovery;
  for (int round = 0;; ++round) {
    EZ_ASSIGN(Examination exam, examine_stores(data, security_file));
    EZ_TRY(check_recoverable(exam));
    std::erase_if(exam.faults, [](const Fault& fault) { return fault.weight == Fault::Weight::kNotice; });
    if (exam.faults.empty()) break;
    if (round == kRecoveryRounds) return Error(Code::DataMismatch, exam.faults.front().text);
    for (const Fault& fault : exam.faults) recovery.losses.push_back({fault.subject, fault.text, fault.loss});
    if (!apply) break;
    EZ_TRY(Recoverer(exam, folder).run());
  }
  if (!security::is_absent(folder)) recovery.set_aside = folder;
  return recovery;
}

}  // namespace ez::datadir
