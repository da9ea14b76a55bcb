#include "workplace/checkout/file_times.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <array>
#include <filesystem>
#include <set>

#include "git/workspace/git_diff.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

// An overlay copies each file whose time is set.
constexpr std::size_t kMaxTimedFiles = 10'000;
constexpr std::size_t kMaxTimedBytes = 256 << 20;

// The change time counts too: `mv` and `cp -p` give new contents an old modification time.
std::optional<timespec> time_if_equal(const std::string& top, const std::string& path,
                                      const std::string& bytes) {
  const Result<UniqueFd> file = open_beneath(top, path);
  if (!file.ok()) return std::nullopt;
  const Result<std::string> own = read_all(file->get(), bytes.size() + 1);
  struct stat info {};
  if (!own.ok() || *own != bytes || ::fstat(file->get(), &info) != 0) return std::nullopt;
  return std::pair(info.st_mtim.tv_sec, info.st_mtim.tv_nsec) >
                 std::pair(info.st_ctim.tv_sec, info.st_ctim.tv_nsec)
             ? info.st_mtim
             : info.st_ctim;
}

bool set_file_time(const std::string& path, const std::optional<timespec>& time) {
  const timespec to = time.value_or(timespec{0, UTIME_NOW});
  return ::utimensat(AT_FDCWD, path.c_str(), std::array{to, to}.data(), AT_SYMLINK_NOFOLLOW) == 0;
}

}  // namespace

std::optional<std::vector<std::string>> take_file_times(const Workspace& workspace, const std::string& top) {
  namespace fs = std::filesystem;
  const Result<std::string> listing = workspace.git()->text(workspace.git_call({"ls-files", "-z"}));
  if (!listing.ok()) return std::nullopt;
  std::vector<std::string> paths = split_zero(*listing), changed;
  std::set<std::string> folders;
  std::size_t room = kMaxTimedBytes;
  for (std::size_t i = 0; i < paths.size(); ++i) {
    if (paths.size() > kMaxTimedFiles) return std::nullopt;
    const std::string path = paths[i], file = workspace.tree() + "/" + path;
    std::error_code failed;
    const fs::file_status status = fs::symlink_status(file, failed);
    // Build tools see only the time of what a link leads to.
    if (fs::is_symlink(status) &&
        fs::read_symlink(file, failed) != fs::read_symlink(top + "/" + path, failed))
      return std::nullopt;
    if (fs::is_directory(status)) {  // a submodule
      for (const std::string& name : list_files(file, kMaxTimedFiles).files)
        paths.push_back(path + "/" + name);
    }
    if (!fs::is_regular_file(status)) continue;
    const Result<std::string> bytes = read_file(file, room);
    if (!bytes.ok()) return std::nullopt;
    room -= bytes->size();
    const std::optional<timespec> time = time_if_equal(top, path, *bytes);
    if (!set_file_time(file, time)) return std::nullopt;
    if (!time) changed.push_back(path);
    folders.insert(file.substr(0, file.rfind('/')));
  }
  // A rule may depend on a whole folder, in which the checkout may have more files.
  for (const std::string& folder : folders) set_file_time(folder, std::nullopt);
  if (!workspace.git()->run(workspace.git_call({"update-index", "-q", "--refresh"})).ok())
    return std::nullopt;
  return changed;
}

}  // namespace ez::agents
