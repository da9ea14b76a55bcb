#include "workplace/job/live_snapshot.h"

#include <fcntl.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <climits>
#include <filesystem>
#include <set>

#include "git/workspace/git_diff.h"
#include "sandbox/files.h"
#include "workplace/job/tree_secrets.h"

namespace ez::agents {
namespace {

constexpr off_t kMaxLiveSnapshotBytes = 512 << 20;

// False: the tree has no file or link at that path. Takes its size from `room`.
Result<bool> copy_live_file(const std::string& tree, const std::string& path, const std::string& copy,
                            off_t& room) {
  const auto failed = [&] { return system_error(Code::IoFailed, Code::DiskFull, "copy of " + path, errno); };
  const UniqueFd folder = folder_holding(tree, path);
  const std::string name = path.substr(path.rfind('/') + 1), target = copy + "/" + path;
  struct stat entry {};
  if (::fstatat(folder.get(), name.c_str(), &entry, AT_SYMLINK_NOFOLLOW) != 0 ||
      (!S_ISREG(entry.st_mode) && !S_ISLNK(entry.st_mode)) || passes_link(copy, path))
    return false;
  EZ_TRY(make_folders(target.substr(0, target.rfind('/'))));
  if (S_ISLNK(entry.st_mode)) {
    std::string text(PATH_MAX, '\0');
    if (::readlinkat(folder.get(), name.c_str(), text.data(), text.size()) < 0 ||
        ::symlink(text.c_str(), target.c_str()) != 0)
      return failed();
    return true;
  }
  room -= entry.st_size;
  if (room < 0) return Error(Code::PayloadTooLarge, "the changed files are too large, at " + path);
  EZ_ASSIGN(const UniqueFd from, open_beneath(tree, path));
  const UniqueFd to(
      ::open(target.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600 | (entry.st_mode & 0100)));
  if (!to.valid()) return failed();
  for (off_t at = 0; at < entry.st_size;) {
    const ssize_t sent = ::sendfile(to.get(), from.get(), &at, static_cast<std::size_t>(entry.st_size - at));
    if (sent < 0) return failed();
    if (sent == 0) break;
  }
  return true;
}

Result<std::set<std::string>> live_changed_paths(const Workspace& workspace) {
  EZ_ASSIGN(const std::string listed,
            workspace.git()->text(
                workspace.git_call({"ls-files", "--modified", "--others", "--exclude-standard", "-z"})));
  std::set<std::string> paths;
  for (std::string& path : split_zero(listed)) {
    if (path.ends_with('/'))
      return Error(Code::GitFailed, path + " is a nested repository; remove its .git, or ignore the folder");
    if (!workspace.large().contains(path) &&
        std::ranges::count(workspace.modules(), path, &WorkspaceModule::path) == 0)
      paths.insert(std::move(path));
  }
  return paths;
}

}  // namespace

Result<Commit> live_snapshot(const Workspace& workspace, const AttemptSecrets& secrets) {
  const Git& git = *workspace.git();
  const TemporaryFolder folder("snapshot");
  if (folder.path().empty()) return Error(Code::IoFailed, "there is no temporary folder");
  GitCall call;
  call.work_tree = folder.path() + "/tree";
  call.index_file = folder.path() + "/index";
  EZ_TRY(make_folders(call.work_tree));
  const auto ask = [&](std::vector<std::string> arguments, std::string input = "") {
    call.arguments = std::move(arguments);
    call.input = std::move(input);
    return git.text(call);
  };
  std::error_code failed;
  std::filesystem::copy_file(workspace.git_call().git_dir + "/index", call.index_file, failed);
  if (failed) return system_error(Code::IoFailed, Code::DiskFull, "copy of the index", failed.value());

  EZ_ASSIGN(const std::set<std::string> paths, live_changed_paths(workspace));
  const auto mask = secrets.guarded();
  std::string present, gone;
  off_t room = kMaxLiveSnapshotBytes;
  for (const std::string& path : paths) {
    EZ_ASSIGN(const bool is_there, copy_live_file(workspace.tree(), path, call.work_tree, room));
    (is_there ? present : gone).append(path).push_back('\0');
    EZ_ASSIGN(const bool has_secret, mask ? cut_secrets_from_path(call.work_tree, path, *mask) : false);
    if (has_secret)
      return Error(Code::SecretInWork, "a secret must not be committed, and is in " + mask->text(path));
  }
  if (!gone.empty()) EZ_TRY(ask({"update-index", "--force-remove", "-z", "--stdin"}, gone));
  if (!present.empty()) EZ_TRY(ask({"update-index", "--add", "--replace", "-z", "--stdin"}, present));
  Commit work;
  EZ_ASSIGN(work.tree, ask({"write-tree", "--missing-ok"}));
  EZ_ASSIGN(const std::vector<Change> changed, diff_trees(git, workspace.start(), work.tree));
  EZ_ASSIGN(work.id, changed.empty() ? workspace.start()
                                     : git.text({"commit-tree", work.tree, "-p", workspace.start(), "-m",
                                                 "the work so far"}));
  return work;
}

}  // namespace ez::agents
