#include "workplace/job/tree_secrets.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <climits>

#include "git/workspace/git_diff.h"
#include "git/workspace/linked_content.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxLeakNamesBytes = 1'000;
constexpr std::size_t kMaxChangedListBytes = 256 * 1024 * 1024;

Result<std::vector<std::string>> paths_to_commit(const Workspace& workspace) {
  // As the commit does: git would not look into these folders.
  EZ_ASSIGN(const auto nested, nested_git(workspace.tree()));
  for (const std::string& path : nested) EZ_TRY(remove_tree(workspace.tree() + "/" + path));
  GitCall call = workspace.git_call({"ls-files", "--modified", "--others", "--exclude-standard", "-z"});
  call.max_output_bytes = kMaxChangedListBytes;
  EZ_ASSIGN(const std::string listed, workspace.git()->text(call));
  std::vector<std::string> paths = split_zero(listed);
  for (const auto& large : workspace.large()) paths.push_back(large.first);
  for (const WorkspaceModule& module : workspace.modules()) {
    if (module.inner || !folder_holding(workspace.tree(), module.path + "/").valid()) continue;
    const FileList inside = list_files(workspace.tree() + "/" + module.path, kMaxTreeFiles);
    if (!inside.complete)
      return Error(Code::IoFailed, module.path + " is too large to be searched for secrets");
    for (const std::string& path : inside.files) paths.push_back(module.path + "/" + path);
    for (const std::string& path : inside.refused) paths.push_back(module.path + "/" + path);
  }
  return paths;
}

}  // namespace

UniqueFd folder_holding(const std::string& tree, const std::string& path) {
  UniqueFd folder(::open(tree.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  for (std::size_t at = 0, slash = path.find('/'); slash != std::string::npos && folder.valid();
       at = slash + 1, slash = path.find('/', at)) {
    folder = UniqueFd(::openat(folder.get(), path.substr(at, slash - at).c_str(),
                               O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  }
  return folder;
}

Result<bool> cut_secrets_from_path(const std::string& tree, const std::string& path, const SecretMask& mask) {
  const auto failed = [&path] { return system_error(Code::IoFailed, Code::DiskFull, path, errno); };
  const UniqueFd folder = folder_holding(tree, path);
  const std::string name = path.substr(path.rfind('/') + 1);
  struct stat entry {};
  if (::fstatat(folder.get(), name.c_str(), &entry, AT_SYMLINK_NOFOLLOW) != 0) return false;  // removed
  if (!S_ISREG(entry.st_mode) && !S_ISLNK(entry.st_mode)) return false;
  std::string target(PATH_MAX, '\0');
  const ssize_t length = ::readlinkat(folder.get(), name.c_str(), target.data(), target.size());
  target.resize(length > 0 ? static_cast<std::size_t>(length) : 0);
  if (mask.text(path) != path || mask.text(target) != target) {
    if (::unlinkat(folder.get(), name.c_str(), 0) != 0) return failed();
    return true;
  }
  if (S_ISLNK(entry.st_mode)) return false;
  const UniqueFd file(::openat(folder.get(), name.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC));
  if (!file.valid()) return failed();
  EZ_ASSIGN(const bool found, mask.scan(file.get()));
  if (!found) return false;
  if (::unlinkat(folder.get(), name.c_str(), 0) != 0) return failed();
  const UniqueFd copy(
      ::openat(folder.get(), name.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, entry.st_mode & 0777));
  if (!copy.valid()) return failed();
  return mask.scan(file.get(), copy.get());
}

Status keep_secrets_out(const Workspace& workspace, const AttemptSecrets& secrets) {
  const auto guarded = secrets.guarded();
  if (!guarded || workspace.request().mode != WorkspaceMode::kWrite) return {};
  const SecretMask& mask = *guarded;
  EZ_ASSIGN(const auto paths, paths_to_commit(workspace));
  std::string names;
  for (const std::string& path : paths) {
    EZ_ASSIGN(const bool found, cut_secrets_from_path(workspace.tree(), path, mask));
    if (found && names.size() < kMaxLeakNamesBytes) names += (names.empty() ? "" : ", ") + mask.text(path);
  }
  if (names.empty()) return {};
  return Error(Code::SecretInWork, "a secret must not be committed, and was in " + names);
}

Status refuse_secrets_in(const Workspace& workspace, const AttemptSecrets& secrets,
                         const std::string& commit) {
  const auto guarded = secrets.guarded();
  if (!guarded || commit.empty()) return {};
  const SecretMask& mask = *guarded;
  const Git& git = *workspace.git();
  const std::string& start = workspace.start();
  const Error leak(Code::SecretInWork,
                   "a secret must not be committed, and a service has written one into the work",
                   "Have the service write it outside the workspace, or into a file that .gitignore names.");
  GitCall contents;
  contents.arguments = {"cat-file", "--buffer", "--batch"};
  EZ_ASSIGN(const std::vector<Change> changes, diff_trees(git, start, commit));
  for (const Change& change : changes) {
    if (change.new_mode.empty() || change.new_mode == kModuleMode) continue;
    if (mask.text(change.path) != change.path) return leak;
    contents.input += change.new_blob + "\n";
  }
  const TemporaryFolder folder("snapshot");
  if (folder.path().empty())
    return Error(Code::IoFailed, "no temporary folder to search the work for secrets");
  std::vector<std::string> files{folder.path() + "/contents"};
  const UniqueFd all(::open(files[0].c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  if (!all.valid()) return system_error(Code::IoFailed, Code::DiskFull, "create " + files[0], errno);
  contents.output_fd = all.get();
  EZ_TRY(git.text(contents));
  EZ_ASSIGN(const auto large, find_new_large(git, {commit, "^" + start}));
  for (const std::string& id : large) files.push_back(large_file_path(git, id));
  for (const std::string& path : files) {
    const UniqueFd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    if (!file.valid()) return system_error(Code::IoFailed, Code::IoFailed, "open " + path, errno);
    EZ_ASSIGN(const bool found, mask.scan(file.get()));
    if (found) return leak;
  }
  return {};
}

}  // namespace ez::agents
