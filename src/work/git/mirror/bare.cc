#include "git/mirror/bare.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>

#include "base/split.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxPackFiles = 100;
constexpr std::size_t kMaxGitFileBytes = 4 << 20;

Status make_bare(const std::string& folder, const std::string& sample, bool is_cache) {
  const std::string parent = folder.substr(0, folder.rfind('/'));
  EZ_TRY(make_folders(parent));
  EZ_ASSIGN(const FileLock lock, FileLock::acquire(parent + "/.lock", kBranchLockWait));
  if (::access(folder.c_str(), F_OK) == 0) return {};
  const std::string draft = parent + "/.new";
  EZ_TRY(remove_tree(draft));
  EZ_ASSIGN(const Git git, Git::open_dir(draft));
  EZ_TRY(git.text({"init", "--quiet", "--bare", "--template=", "--initial-branch=ez-none",
                   "--object-format=" + object_format(sample)}));
  // For the git of a person, too: other repositories borrow objects that no reference here names.
  EZ_TRY(git.text({"config", "gc.pruneExpire", "never"}));
  if (is_cache) EZ_TRY(git.text({"config", "ez.cache", "true"}));
  if (std::rename(draft.c_str(), folder.c_str()) == 0) return {};
  return system_error(Code::IoFailed, Code::DiskFull, "rename to " + folder, errno);
}

}  // namespace

std::string object_format(std::string_view id) { return id.size() == 64 ? "sha256" : "sha1"; }

std::vector<std::string> split_lines(std::string_view text) {
  std::vector<std::string> lines = split_ended(text, '\n');
  std::erase(lines, "");
  return lines;
}

std::string join_lines(const std::vector<std::string>& lines) {
  std::string text;
  for (const std::string& line : lines) text += line + "\n";
  return text;
}

Result<Git> open_bare(const std::string& folder, const std::string& sample, bool is_cache) {
  if (::access(folder.c_str(), F_OK) != 0) EZ_TRY(make_bare(folder, sample, is_cache));
  return Git::open_dir(folder);
}

Result<FileLock> lock_transfers(const Git& git) {
  EZ_ASSIGN(FileLock lock, FileLock::acquire(git.common_dir() + "/ez-transfer.lock", kLongestTransfer));
  if (!git.top().empty()) return lock;  // a person's, whose own git may be at work
  ::unlink((git.common_dir() + "/shallow.lock").c_str());
  const std::string packs = git.common_dir() + "/objects/pack";
  for (const std::string& name : list_files(packs, 2 * kMaxPackFiles).files) {
    if (name.starts_with("tmp_")) ::unlink((packs + "/" + name).c_str());
  }
  return lock;
}

Result<FileLock> lock_branches(const Git& git) { return git.lock_branches(kBranchLockWait); }

std::string read_git_file(const Git& git, const std::string& name) {
  auto text = read_file(git.common_dir() + "/" + name, kMaxGitFileBytes);
  return text.ok() ? std::move(*text) : std::string();
}

Status write_git_file(const Git& git, const std::string& name, const std::string& text) {
  if (read_git_file(git, name) == text) return {};
  const std::string path = git.common_dir() + "/" + name;
  EZ_TRY(make_folders(path.substr(0, path.rfind('/'))));
  return write_file(path, text);
}

Status write_pack(const Git& git, const std::vector<std::string>& revisions, bool thin, int fd) {
  GitCall call;
  call.arguments = {"pack-objects", "--revs", "--stdout", "--quiet", "--delta-base-offset"};
  if (thin) call.arguments.emplace_back("--thin");
  call.input = join_lines(revisions);
  call.output_fd = fd;
  EZ_TRY(git.text(call));
  return {};
}

Status read_pack(const Git& git, int fd, const Cancellation* cancel, std::int64_t offset) {
  ::lseek(fd, offset, SEEK_SET);
  GitCall call;
  call.arguments = {"index-pack", "--stdin", "--fix-thin"};
  call.input_fd = fd;
  call.timeout = kLongestTransfer;
  EZ_TRY(git.text(call, cancel));
  return {};
}

}  // namespace ez::agents
