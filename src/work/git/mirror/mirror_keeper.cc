#include "git/mirror/mirror_keeper.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <cstdio>
#include <ctime>
#include <filesystem>
#include <sstream>

#include "base/clock.h"
#include "git/mirror/bare.h"
#include "git/mirror/packing.h"
#include "git/workspace/git_run_branch.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

// Also the rest that a mirror has had before it makes room: its run exists only after the fetch.
constexpr std::chrono::milliseconds kMirrorSweepPause = std::chrono::minutes(10);
constexpr std::uint64_t kMaxMirrorEntries = 5'000'000;
constexpr std::size_t kMaxAlternatesBytes = 4 << 20;

struct StoredMirror {
  std::string folder;
  std::chrono::milliseconds idle;
  std::uint64_t bytes;
};

std::chrono::milliseconds time_since_use(const std::string& folder) {
  std::error_code failed;
  const auto used = std::filesystem::last_write_time(folder, failed);
  if (failed) return {};
  return std::chrono::duration_cast<std::chrono::milliseconds>(std::filesystem::file_time_type::clock::now() -
                                                               used);
}

// The longest unused first.
std::vector<StoredMirror> stored_mirrors(const std::string& root) {
  std::vector<StoredMirror> all;
  std::error_code failed;
  for (std::filesystem::directory_iterator entry(root, failed), end; !failed && entry != end;
       entry.increment(failed)) {
    const std::string folder = entry->path().string();
    if (folder.ends_with(".git"))
      all.push_back({folder, time_since_use(folder), tree_size(folder, kMaxMirrorEntries).bytes});
  }
  std::ranges::sort(all, std::greater<>(), &StoredMirror::idle);
  return all;
}

Result<std::string> borrowed_stores(const std::vector<StoredMirror>& all) {
  std::string stores;
  for (const StoredMirror& mirror : all) {
    const std::string path = mirror.folder + "/objects/info/alternates";
    if (std::error_code failed; !std::filesystem::exists(path, failed) && !failed) continue;
    EZ_ASSIGN(const std::string lines, read_file(path, kMaxAlternatesBytes));
    stores += lines;
  }
  return stores;
}

Result<bool> has_only_copy(const std::string& folder, const MirrorUsers& users,
                           std::chrono::milliseconds keep) {
  EZ_ASSIGN(const Git git, Git::open_dir(folder));
  EZ_ASSIGN(const std::string listed,
            git.text({"for-each-ref", "--format=%(objectname) %(committerdate:unix) %(refname:lstrip=2)",
                      "refs/heads"}));
  GitCall call;
  call.arguments = {"rev-list", "-1", "--stdin", "--not", "--remotes", "--glob=refs/ez/fetched"};
  std::string commit, branch;
  std::int64_t committed_s = 0;
  for (std::istringstream in(listed); in >> commit >> committed_s >> branch;) {
    const std::string run = run_of_branch(branch);
    if (run.empty() || std::chrono::seconds(std::time(nullptr) - committed_s) < keep || users.is_kept(run))
      call.input += commit + "\n";
  }
  if (call.input.empty()) return false;
  EZ_ASSIGN(const std::string own, git.text(call));
  return !own.empty();
}

std::string removal_note(const std::string& folder) {
  const std::size_t slash = folder.rfind('/');
  return folder.substr(0, slash) + "/.removed-" + folder.substr(slash + 1, folder.rfind('.') - slash - 1);
}

}  // namespace

std::int64_t mirror_removed_ms(const std::string& folder) {
  std::int64_t removed_ms = 0;
  if (const auto text = read_file(removal_note(folder), 64); text.ok())
    std::istringstream(*text) >> removed_ms;
  return removed_ms;
}

std::shared_ptr<void> MirrorKeeper::hold(const std::vector<std::string>& folders) {
  const auto release = [this, folders](void*) {
    const std::lock_guard releasing(mutex_);
    for (const std::string& folder : folders) {
      ::utimensat(AT_FDCWD, folder.c_str(), nullptr, 0);
      held_.erase(held_.find(folder));
    }
  };
  const std::lock_guard lock(mutex_);
  held_.insert(folders.begin(), folders.end());
  return {nullptr, release};
}

Status MirrorKeeper::check_room() const {
  if (!full_) return {};
  return Error(Code::DiskFull, "the mirrors have more than " + std::to_string(limits_.megabytes) + " MiB",
               "Raise `git.mirror_megabytes` in security.yaml, or give up work that only a mirror has: ez "
               "clean ADDRESS --unmerged.");
}

bool MirrorKeeper::take_turn() {
  const std::lock_guard lock(mutex_);
  const auto now = std::chrono::steady_clock::now();
  if (now < due_ && !full_) return false;
  due_ = now + kMirrorSweepPause;
  std::error_code unknown;
  return full_ || std::filesystem::exists(root_, unknown);
}

bool MirrorKeeper::remove_if_idle(const std::string& folder, std::chrono::milliseconds idle) {
  const std::string aside = root_ + "/.old";  // half of one must not be taken for a mirror
  const auto turn = lock_packing(root_);
  if (!turn.ok()) return false;
  {
    const std::lock_guard lock(mutex_);
    if (held_.contains(folder) || time_since_use(folder) < idle ||
        std::rename(folder.c_str(), aside.c_str()) != 0)
      return false;
  }
  const std::string now_ms = std::to_string(system_clock().now_ms());
  const bool noted = write_file(removal_note(folder), now_ms).ok();
  [[maybe_unused]] const Status left_to_next_sweep = remove_tree(aside);
  if (!noted) (void)write_file(removal_note(folder), now_ms).ok();  // the disk may have been full
  return true;
}

std::vector<std::string> MirrorKeeper::sweep(const MirrorUsers& users) {
  std::vector<std::string> removed;
  const std::unique_lock turn(sweeping_, std::try_to_lock);
  if (!turn) return removed;
  [[maybe_unused]] const Status best_effort = remove_tree(root_ + "/.old");
  const std::vector<StoredMirror> all = stored_mirrors(root_);
  const auto borrowed = borrowed_stores(all);
  const std::uint64_t limit = static_cast<std::uint64_t>(limits_.megabytes) << 20;
  std::uint64_t bytes = 0;
  for (const StoredMirror& mirror : all) bytes += mirror.bytes;
  for (const StoredMirror& mirror : all) {
    const bool is_due = mirror.idle >= kMirrorSweepPause && (bytes > limit || mirror.idle >= limits_.keep);
    if (!is_due || users.live.contains(mirror.folder)) continue;
    if (!borrowed.ok() || borrowed->find(mirror.folder.substr(root_.size())) != std::string::npos) continue;
    const auto needed = has_only_copy(mirror.folder, users, limits_.keep);
    if (!needed.ok() || *needed || !remove_if_idle(mirror.folder, mirror.idle)) continue;
    bytes -= mirror.bytes;
    removed.push_back(mirror.folder);
  }
  full_ = bytes > limit;
  return removed;
}

}  // namespace ez::agents
