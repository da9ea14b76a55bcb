#include "backup/command.h"

#include <algorithm>
#include <atomic>
#include <filesystem>

#include <sys/stat.h>

#include "backup/capture/capture.h"
#include "backup/capture/small_files.h"
#include "backup/repository/folders.h"
#include "backup/restore/restoration.h"
#include "base/stop_signals.h"
#include "cluster/member/backing.h"
#include "cluster/store/address.h"
#include "datadir/format/data_formats.h"
#include "datadir/integrity/inventory.h"
#include "log/disk_posix.h"
#include "security/crypto/private_file.h"
#include "storage/data_snapshots.h"
#include "storage/data_upgrade.h"
#include "storage/files.h"
#include "telemetry/log.h"

namespace ez::backup {
namespace {

using BackupAction = config::BackupCommand::Action;

// A signal is reported only once, and several threads ask.
std::function<bool()> latched_stop(std::function<bool()> asked) {
  return [ask = std::move(asked), stopped = std::make_shared<std::atomic<bool>>(false)] {
    if (!*stopped && ask()) *stopped = true;
    return stopped->load();
  };
}

Pace until_stopped(const std::function<bool()>& stopping) {
  return [stopping] { return stopping() ? Error(Code::CallCancelled, "it was interrupted") : Status(); };
}

Result<Repository> open_repository(const std::string& place, const std::string& key_file,
                                   const std::function<bool()>& stopping = {}) {
  EZ_ASSIGN(Location location, Location::open(place, stopping));
  EZ_ASSIGN(const std::string key, config::read_backup_key(key_file));
  return Repository(std::move(location), key);
}

Result<Manifest> back_up_stopped(const std::string& data, const Repository& repository,
                                 const BackupOrder& order, const Pace& pace) {
  if (!security::is_absent(data + cluster::kMemberFile)) {
    return Error(Code::ClusterMismatch, data + " is the data directory of a member of a cluster",
                 "The leader takes a cluster's backups: start a member, or name one with --server.");
  }
  if (!datadir::holds_log(data + "/log"))
    return Error(Code::DataDirUnusable, data + " holds no log of ez", "Name the directory with --data.");
  EZ_ASSIGN(const auto lock, log::posix_disk().lock_existing(data + "/log/LOCK"));
  EZ_TRY(datadir::check_restore_finished(data));
  EZ_ASSIGN(const auto plan, storage::plan_upgrade(data, {"", datadir::data_formats()}));
  return take_backup({data, plan.found.version}, repository, order, pace);
}

bool is_earlier_key_copy(const std::string& folder, const SmallFiles& files) {
  for (const char* name : {"/log", cluster::kMemberFile, "/chunks"}) {
    if (!security::is_absent(folder + name)) return false;
  }
  return std::ranges::any_of(files, [&](const auto& file) {
    if (file.first != "token" && key_fingerprint(file.first, file.second).empty()) return false;
    const auto copied = security::read_private_file(folder + "/" + file.first);
    return copied.ok() && *copied == file.second;
  });
}

// Older backups may need the former keys. Returns the folder with the whole former copy; empty: none changes.
Result<std::string> keep_replaced_keys(const std::string& folder, const SmallFiles& files) {
  std::vector<std::string> skipped;
  EZ_ASSIGN(const SmallFiles former, read_small_files(folder, skipped));
  const auto changes = [&](const auto& file) {
    return files.contains(file.first) && files.at(file.first) != file.second;
  };
  if (std::ranges::none_of(former, changes)) return std::string();
  std::string aside = folder + "/replaced/" + new_backup_id();
  EZ_TRY(write_small_files(aside, former));
  return aside;
}

Result<Value> copy_private_files(const std::string& data, const std::string& folder) {
  std::vector<std::string> skipped;
  EZ_ASSIGN(SmallFiles files, read_small_files(data, skipped));
  if (!files.contains("token"))
    return Error(Code::DataDirUnusable, data + " holds no keys of ez", "Name the directory with --data.");
  EZ_ASSIGN(const auto present, sorted_names(folder));
  const bool is_inside = lies_within(folder, data);
  if (is_inside || (!present.empty() && !is_earlier_key_copy(folder, files))) {
    return Error(Code::InvalidArgument,
                 folder + (is_inside ? " is inside of the data directory"
                                     : " is not empty, and is not a copy of this server's keys"),
                 "Name a new folder, apart from the backups.");
  }
  std::erase_if(files, [](const auto& file) { return !is_private_file(file.first); });
  EZ_ASSIGN(const std::string replaced, keep_replaced_keys(folder, files));
  EZ_TRY(write_small_files(folder, files));
  Value::List names;
  for (const auto& file : files) names.emplace_back(file.first);
  return Value(Value::Map{{"folder", folder}, {"files", std::move(names)}, {"replaced", replaced}});
}

Result<Value> restore_or_verify(const config::BackupCommand& command, const Repository& repository,
                                const Pace& pace) {
  EZ_ASSIGN(const Manifest manifest, repository.choose(command.id));
  Restoration work{command, repository, manifest, pace};
  Value report(Value::Map{{"backup", manifest.view()}});
  ::umask(077);
  if (command.action == BackupAction::kRestore) {
    EZ_ASSIGN(const bool restored, restore_backup(work));
    report.set("restored", restored);
  } else {
    EZ_TRY(verify_backup(work));
  }
  Value::List findings;
  for (const auto& [verdict, subject, text, advice] : work.findings) {
    constexpr const char* kWords[] = {"ok", "notice", "bad"};
    findings.emplace_back(Value::Map{{"verdict", kWords[static_cast<int>(verdict)]},
                                     {"subject", subject},
                                     {"text", text},
                                     {"advice", advice}});
  }
  report.set("findings", std::move(findings));
  report.set("healthy", work.is_sound());
  return report;
}

}  // namespace

Result<Value> run_command(const config::BackupCommand& command) {
  if (command.action == BackupAction::kCopyKeys) return copy_private_files(command.data, command.keys_folder);
  // A wrong file is refused before a long restore. A pipe would be empty when it is read again.
  for (const std::string& file : {command.cluster_key_file, command.security_file}) {
    std::error_code failed;
    if (!file.empty() && std::filesystem::file_size(file, failed) > (1U << 20))
      return Error(Code::InvalidArgument, file + " is not a regular file of at most 1 MiB");
  }
  std::optional<StopSignals> signals;
  const auto stopping = latched_stop([&signals] { return signals && signals->wait_for({}) != 0; });
  EZ_ASSIGN(const Repository repository, open_repository(command.location, command.key_file, stopping));
  if (command.action == BackupAction::kList) {
    if (command.location.starts_with('/') && security::is_absent(command.location))
      return Error(Code::BackupNotFound, "there is no " + command.location, "Check the location.");
    EZ_ASSIGN(const auto backups, repository.list());
    return Value(Value::Map{{"location", repository.location().shown}, {"items", listed_views(backups)}});
  }
  signals.emplace();  // temporary copies, which may hold keys, are removed after an interruption
  const Pace pace = until_stopped(stopping);
  if (command.action != BackupAction::kTake) return restore_or_verify(command, repository, pace);
  const BackupOrder order{
      .reason = std::string(command.before_upgrade ? storage::kBeforeUpgrade : kRequested),
      .keep = command.keep,
      .full = command.full};
  EZ_ASSIGN(const Manifest manifest, back_up_stopped(command.data, repository, order, pace));
  Value view = manifest.view();
  view.set("location", repository.location().shown);
  return view;
}

Status check_schedule(const config::ServeOptions& options) {
  if (options.backup.location.empty()) return {};
  EZ_ASSIGN(const Repository repository, open_repository(options.backup.location, options.backup.key_file));
  const auto bucket = cluster::Address::parse(options.blobs_url);
  return check_destination(repository, options.data, bucket.ok() ? bucket->shown() : "",
                           !options.cluster_url.empty() && options.cluster_key_file.empty());
}

Status back_up_before_upgrade(const config::ServeOptions& options, const std::function<bool()>& stopping) {
  if (options.backup.location.empty() || !datadir::holds_log(options.data + "/log")) return {};
  EZ_ASSIGN(const auto plan, storage::plan_upgrade(options.data, {options.version, datadir::data_formats()}));
  if (plan.changes.empty() && plan.found.version == options.version) return {};
  const auto stopped = latched_stop(stopping);
  EZ_ASSIGN(const Repository repository,
            open_repository(options.backup.location, options.backup.key_file, stopped));
  const BackupOrder order{.reason = std::string(storage::kBeforeUpgrade), .keep = options.backup.keep};
  const auto taken = back_up_stopped(options.data, repository, order, until_stopped(stopped));
  if (!taken.ok() && taken.error().code() == Code::BackupFailed) {
    return Error(Code::BackupFailed, "before the upgrade: " + taken.error().message(),
                 "Fix that, or run `ez upgrade` to go on without a backup. Nothing was changed.");
  }
  EZ_TRY(taken);
  EZ_LOG(kInfo, "backup", "backed up before the upgrade", {"id", taken->id});
  return {};
}

}  // namespace ez::backup
