#include "storage/data_snapshots.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <filesystem>

#include "base/clock.h"
#include "security/crypto/private_file.h"
#include "storage/files.h"

namespace ez::storage {
namespace {

constexpr char kSnapshotsFolder[] = "/snapshots/";
constexpr char kUnfinishedSnapshot[] = "/snapshots/unfinished";
constexpr char kRestoreMark[] = "/snapshots/restoring";
constexpr char kTakenAtFile[] = "/taken-at";
constexpr std::string_view kStateFolders[] = {"log", "queue", "blobs", "logs"};
constexpr std::string_view kStateSuffixes[] = {".db", ".db-wal", ".db-shm", ".keys"};

// In what follows a `path` is relative to the data directory or the snapshot.

bool is_state_folder(std::string_view path) {
  return std::find(std::begin(kStateFolders), std::end(kStateFolders), path) != std::end(kStateFolders);
}

bool is_state(std::string_view path) {
  if (path.find('/') != std::string_view::npos) return !path.ends_with("/lost+found");
  return path == kDataFormatFile || is_state_folder(path) ||
         std::any_of(std::begin(kStateSuffixes), std::end(kStateSuffixes),
                     [path](std::string_view suffix) { return path.ends_with(suffix); });
}

// The lock has to stay the very file that its holder has open.
bool is_log_lock(std::string_view path) { return path == "log/LOCK" || path == "queue/LOCK"; }

bool never_changes(std::string_view path) {
  return path.starts_with("blobs/") || (path.starts_with("logs/") && path.ends_with(".log"));
}

Result<std::vector<std::string>> names_in_folder(const std::string& folder) {
  std::vector<std::string> names;
  std::error_code failed;
  for (std::filesystem::directory_iterator at(folder, failed), end; !failed && at != end;
       at.increment(failed))
    names.push_back(at->path().filename().string());
  if (failed) return file_error("list", folder, failed.value());
  return names;
}

// The state right inside `folder`, which is empty for the root.
Result<std::vector<std::string>> state_paths(const std::string& root, const std::string& folder) {
  EZ_ASSIGN(const auto names, names_in_folder(root + "/" + folder));
  std::vector<std::string> paths;
  for (const std::string& name : names) {
    std::string path = folder.empty() ? name : folder + "/" + name;
    if (is_state(path) && !is_log_lock(path)) paths.push_back(std::move(path));
  }
  return paths;
}

Status remove_whole(const std::string& place) {
  std::error_code failed;
  std::filesystem::remove_all(place, failed);
  return failed ? Status(file_error("remove", place, failed.value())) : Status();
}

// One call for all that was copied, instead of one for each of perhaps a million files.
Status sync_file_system(const std::string& folder) {
  const UniqueFd fd(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!fd.valid() || ::syncfs(fd.get()) != 0) return file_error("sync", folder, errno);
  return {};
}

Status copy_state(const std::string& from, const std::string& to, const std::string& folder) {
  EZ_ASSIGN(const auto paths, state_paths(from, folder));
  for (const std::string& path : paths) {
    const std::string source = from + "/" + path;
    const std::string target = to + "/" + path;
    std::error_code failed;
    if (std::filesystem::is_directory(source, failed)) {
      std::filesystem::create_directory(target, source, failed);
      if (!failed) EZ_TRY(copy_state(from, to, path));
    } else if (!never_changes(path) || ::link(source.c_str(), target.c_str()) != 0) {
      std::filesystem::copy_file(source, target, failed);
    }
    if (failed) return file_error("copy to", target, failed.value());
  }
  // Each folder of the state may be a disk of its own.
  return folder.empty() || is_state_folder(folder) ? sync_file_system(to + "/" + folder) : Status();
}

Status clear_state(const std::string& data, const std::string& folder) {
  EZ_ASSIGN(const auto paths, state_paths(data, folder));
  for (const std::string& path : paths)
    EZ_TRY(is_state_folder(path) ? clear_state(data, path) : remove_whole(data + "/" + path));
  return {};
}

Result<std::uint64_t> bytes_to_copy(const std::string& data, const std::string& folder) {
  EZ_ASSIGN(const auto paths, state_paths(data, folder));
  std::uint64_t sum = 0;
  for (const std::string& path : paths) {
    if (never_changes(path)) continue;
    std::error_code failed;  // a server that runs may have removed it meanwhile
    if (std::filesystem::is_directory(data + "/" + path, failed)) {
      EZ_ASSIGN(const std::uint64_t inside, bytes_to_copy(data, path));
      sum += inside;
    } else if (const std::uint64_t size = std::filesystem::file_size(data + "/" + path, failed); !failed) {
      sum += size;
    }
  }
  return sum;
}

Status write_unfinished_snapshot(const std::string& data, std::int64_t now_ms) {
  const std::string folder = data + kUnfinishedSnapshot;
  EZ_TRY(remove_whole(folder));
  EZ_TRY(make_folders(folder));
  EZ_TRY(security::replace_private_file(folder + kTakenAtFile, format_time(now_ms)));
  return copy_state(data, folder, "");
}

Status rename_snapshot(const std::string& data, const std::string& from, const std::string& to) {
  if (::rename(from.c_str(), to.c_str()) != 0) return file_error("rename", from, errno);
  return sync_folder(data + kSnapshotsFolder);
}

}  // namespace

Result<std::vector<DataSnapshot>> list_data_snapshots(const std::string& data) {
  std::vector<DataSnapshot> snapshots;
  if (security::is_absent(data + kSnapshotsFolder)) return snapshots;
  EZ_ASSIGN(const auto names, names_in_folder(data + kSnapshotsFolder));
  for (const std::string& name : names) {
    const std::string folder = data + kSnapshotsFolder + name;
    DataSnapshot snapshot;
    snapshot.name = name;
    const bool numbered =
        std::from_chars(name.data(), name.data() + name.size(), snapshot.number).ec == std::errc();
    if (!numbered || !(name.ends_with(kBeforeUpgrade) || name.ends_with(kBeforeDowngrade))) continue;
    EZ_ASSIGN(snapshot.taken_at, security::read_private_file(folder + kTakenAtFile));
    EZ_ASSIGN(snapshot.format, read_data_format(folder));
    snapshots.push_back(std::move(snapshot));
  }
  std::sort(snapshots.begin(), snapshots.end(),
            [](const DataSnapshot& a, const DataSnapshot& b) { return a.number < b.number; });
  return snapshots;
}

Result<std::uint64_t> data_snapshot_bytes(const std::string& data) { return bytes_to_copy(data, ""); }

Result<std::string> take_data_snapshot(const std::string& data, std::string_view reason,
                                       std::int64_t now_ms) {
  EZ_ASSIGN(const auto earlier, list_data_snapshots(data));
  std::string name =
      std::to_string(earlier.empty() ? 1 : earlier.back().number + 1) + "-" + std::string(reason);
  if (const Status written = write_unfinished_snapshot(data, now_ms); !written.ok()) {
    (void)remove_whole(data + kUnfinishedSnapshot);  // it may be what fills the disk
    return written.error();
  }
  EZ_TRY(rename_snapshot(data, data + kUnfinishedSnapshot, data + kSnapshotsFolder + name));
  return name;
}

Status remove_data_snapshot(const std::string& data, const std::string& name) {
  // It loses its name first: half a snapshot must never be restored.
  EZ_TRY(remove_whole(data + kUnfinishedSnapshot));
  EZ_TRY(rename_snapshot(data, data + kSnapshotsFolder + name, data + kUnfinishedSnapshot));
  return remove_whole(data + kUnfinishedSnapshot);
}

Status restore_data_snapshot(const std::string& data, const std::string& name) {
  EZ_TRY(security::replace_private_file(data + kRestoreMark, name));
  EZ_TRY(remove_whole(data + "/" + kInventoryFile));  // the stores go behind it on purpose
  EZ_TRY(clear_state(data, ""));
  EZ_TRY(copy_state(data + kSnapshotsFolder + name, data, ""));
  EZ_TRY(remove_whole(data + kRestoreMark));
  return sync_folder(data + kSnapshotsFolder);
}

Result<std::string> unfinished_restore(const std::string& data) {
  if (security::is_absent(data + kRestoreMark)) return std::string();
  return security::read_private_file(data + kRestoreMark);
}

}  // namespace ez::storage
