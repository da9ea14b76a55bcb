// The steps of `ez restore` and `ez backup verify`, and the data directory that they fill.
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>

#include "backup/capture/small_files.h"
#include "backup/repository/folders.h"
#include "backup/restore/cluster_restore.h"
#include "base/private_mode.h"
#include "datadir/format/data_formats.h"
#include "datadir/integrity/diagnosis.h"
#include "datadir/integrity/looking.h"
#include "datadir/integrity/recovery.h"
#include "security/crypto/private_file.h"
#include "storage/files.h"

namespace ez::backup {
namespace {

// Joined by commas.
std::string still_missing(const Manifest& manifest, const SmallFiles& supplied) {
  std::string names;
  for (const auto& file : manifest.left_out) {
    if (!supplied.contains(file.first)) names += (names.empty() ? "" : ", ") + file.first;
  }
  return names;
}

Status unpack_directory(Restoration& work, const std::string& data) {
  return work.unpack([&](const std::string&, const Item& item) { return work.put_below(data, item); });
}

// A file that was left out on purpose is no damage.
void examine_restored(Restoration& work, const std::string& data) {
  for (storage::DataFinding& finding : datadir::examine_data(data, work.command.security_file)) {
    const auto explains = [&](const auto& file) {
      return finding.text.starts_with("it has no " + file.first);
    };
    if (std::ranges::none_of(work.manifest.left_out, explains)) work.findings.push_back(std::move(finding));
  }
}

// A volume's own folder, and a link or mount point that holds nothing yet.
bool is_placeholder(const std::string& data, const std::string& name) {
  std::error_code failed;
  return name == "lost+found" || (std::filesystem::is_directory(data + "/" + name, failed) &&
                                  std::filesystem::is_empty(data + "/" + name, failed));
}

bool is_half_written_marker(const std::string& name) {
  return ("/" + name).starts_with(std::string(datadir::kUnfinishedRestoreFile) + ".new-");
}

// The temporary files of a restore that was killed.
void remove_restore_leftovers(const std::string& data) {
  for (const std::string& name : datadir::folder_entries(data)) {
    std::error_code failed;
    if (name.starts_with("ez-backup-") || name.find(".new-") != std::string::npos)
      std::filesystem::remove_all(data + "/" + name, failed);
  }
}

// Returns the lock. What an unfinished restore of the same backup wrote is simply written again.
Result<UniqueFd> claim_directory(const std::string& data, const std::string& id) {
  EZ_TRY(storage::make_folders(data));
  EZ_ASSIGN(UniqueFd lock, open_if_present(data));
  if (::flock(lock.get(), LOCK_EX | LOCK_NB) != 0)
    return Error(Code::DataDirLocked, "another restore writes into " + data, "Wait until it has ended.");
  const auto unfinished = security::read_private_file(data + datadir::kUnfinishedRestoreFile);
  if (unfinished.ok() && *unfinished == id) return lock;
  if (unfinished.ok() && is_backup_id(*unfinished)) {
    return Error(
        Code::WrongState, data + " holds an unfinished restore of another backup",
        "Finish it with --id " + *unfinished + ", or restore into a new folder. Nothing was changed.");
  }
  for (const std::string& name : datadir::folder_entries(data)) {
    if (is_placeholder(data, name) || is_half_written_marker(name)) continue;
    return Error(Code::WrongState, data + " is not empty",
                 "Restore into an empty or new folder: --data DIR. Nothing was changed.");
  }
  return lock;
}

// One call for each file system, instead of one for each file.
Status sync_restored(const std::string& data) {
  EZ_ASSIGN(auto names, sorted_names(data));
  names.emplace_back("./");
  std::set<dev_t> synced;
  for (const std::string& name : names) {
    EZ_ASSIGN(const UniqueFd file, open_if_present(data + "/" + name));
    struct stat facts {};
    if (::fstat(file.get(), &facts) != 0 || (synced.insert(facts.st_dev).second && ::syncfs(file.get()) != 0))
      return storage::file_error("sync", data, errno);
  }
  return {};
}

Status mark_restore_finished(const std::string& data) {
  const std::string marker = data + datadir::kUnfinishedRestoreFile;
  if (::unlink(marker.c_str()) != 0) return storage::file_error("remove", marker, errno);
  return sync_folder(data);
}

// Only if nothing else is wrong: any other loss is for the operator to accept.
Status go_on_without_keys(Restoration& work) {
  if (!work.is_sound()) return {};
  EZ_ASSIGN(const auto recovery, datadir::recover_data(work.command.data, work.command.security_file, true));
  for (const storage::Recovery::Loss& loss : recovery.losses)
    work.say(storage::DataVerdict::kNotice, loss.subject, loss.text + "; " + loss.consequence);
  return {};
}

}  // namespace

Result<bool> restore_backup(Restoration& work) {
  const config::BackupCommand& command = work.command;
  const std::string &data = command.data, marker = data + datadir::kUnfinishedRestoreFile;
  const bool of_cluster = work.manifest.of_cluster;
  if (of_cluster == command.cluster_url.empty()) {
    return Error(Code::InvalidArgument,
                 of_cluster ? "this is the backup of a cluster" : "this is the backup of a single server",
                 of_cluster ? "Name an empty store with --cluster URL." : "Restore it without --cluster.");
  }
  EZ_ASSIGN(const SmallFiles supplied, work.supplied_files());
  const std::string missing = still_missing(work.manifest, supplied);
  if (!missing.empty() && !command.without_keys) {
    return Error(Code::InvalidArgument, "the backup is not encrypted, so it lacks " + missing,
                 "Give them with --keys-from DIR, or accept their loss with --without-keys.");
  }
  EZ_ASSIGN(const UniqueFd lock, claim_directory(data, work.manifest.id));
  ClusterTarget target(work);
  if (of_cluster) {
    EZ_ASSIGN(const bool claimed, target.claim(!security::is_absent(data + kRestoredFromFile)));
    if (!claimed) {
      work.say(storage::DataVerdict::kNotice, "contents", "the interrupted restore had written everything");
      EZ_TRY(mark_restore_finished(data));
      return true;
    }
  }
  remove_restore_leftovers(data);
  make_folder_private(data);
  EZ_TRY(security::replace_private_file(marker, work.manifest.id));
  EZ_TRY(of_cluster ? target.fill(data) : unpack_directory(work, data));
  if (work.damaged > 0 && !command.partial) return false;
  EZ_TRY(write_small_files(data, supplied));
  EZ_TRY(security::replace_private_file(data + kRestoredFromFile, work.manifest.id));
  EZ_TRY(sync_restored(data));
  if (of_cluster) EZ_TRY(target.open_for_members());
  EZ_TRY(mark_restore_finished(data));
  if (!missing.empty()) work.say(storage::DataVerdict::kNotice, "keys", "restored without " + missing);
  if (of_cluster) return true;
  examine_restored(work, data);
  if (!missing.empty()) EZ_TRY(go_on_without_keys(work));
  return true;
}

Status verify_backup(Restoration& work) {
  EZ_ASSIGN(SmallFiles supplied, work.supplied_files());
  if (const std::string missing = still_missing(work.manifest, supplied); !missing.empty()) {
    work.say(storage::DataVerdict::kNotice, "keys", "the backup is not encrypted, so it lacks " + missing,
             "Give them with --keys-from DIR to verify what they seal.");
  }
  // The audit log can be verified with the public key.
  if (!work.manifest.audit_public_key.empty()) supplied.emplace("audit.key", work.manifest.audit_public_key);
  EZ_ASSIGN(const ScratchFolder scratch, ScratchFolder::create(work.command.scratch));
  EZ_TRY(write_small_files(scratch.path(), supplied));
  if (work.manifest.of_cluster) return ClusterTarget(work).rehearse(scratch.path());
  EZ_TRY(unpack_directory(work, scratch.path()));
  if (work.damaged == 0) examine_restored(work, scratch.path());
  return {};
}

}  // namespace ez::backup
