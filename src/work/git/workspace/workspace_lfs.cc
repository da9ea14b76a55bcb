// Large files (LFS) of a workspace, from and to what the clone keeps of them.
//
// The repository has a short text for each, a pointer; the file itself lies in the clone, by its hash
// (https://github.com/git-lfs/git-lfs/blob/main/docs/spec.md). ez runs no filter, so it puts the files in the
// place of their pointers itself, and makes pointers of those that a task changed or added. In the index they
// count as unchanged: git would take their content for a text of the repository.
#include <fcntl.h>
#include <linux/fs.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>

#include "base/random.h"
#include "base/sha256.h"
#include "git/workspace/git_diff.h"
#include "git/workspace/linked_content.h"
#include "git/workspace/spool.h"
#include "git/workspace/workspace.h"
#include "git/workspace/workspace_parts.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxNamed = 5;
constexpr std::size_t kMaxLargeListBytes = 256 << 20;
constexpr const char* kLargePaths = ":(attr:filter=lfs)";

struct Pointer {
  std::string sha256;
  std::uint64_t size = 0;
};

std::optional<Pointer> read_pointer(const std::string& text) {
  constexpr std::string_view kVersion = "version https://git-lfs.github.com/spec/v1\n",
                             kOid = "\noid sha256:", kSize = "\nsize ";
  const std::size_t oid = text.find(kOid);
  const std::size_t size = text.find(kSize);
  if (!text.starts_with(kVersion) || oid == std::string::npos || size == std::string::npos)
    return std::nullopt;
  Pointer pointer{text.substr(oid + kOid.size(), 64), 0};
  const bool hex = pointer.sha256.size() == 64 &&
                   pointer.sha256.find_first_not_of("0123456789abcdef") == std::string::npos;
  const char* first = text.data() + size + kSize.size();
  const auto read = std::from_chars(first, text.data() + text.size(), pointer.size);
  return hex && read.ec == std::errc() ? std::optional(std::move(pointer)) : std::nullopt;
}

std::string pointer_text(const Pointer& pointer) {
  return "version https://git-lfs.github.com/spec/v1\noid sha256:" + pointer.sha256 + "\nsize " +
         std::to_string(pointer.size) + "\n";
}

// A copy that shares its blocks where the file system can.
Status copy_file(const std::string& from, const std::string& to, mode_t mode) {
  const std::string aside = to + ".ez-new";
  const UniqueFd source(::open(from.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  struct stat info {};
  if (!source.valid() || ::fstat(source.get(), &info) != 0 || !S_ISREG(info.st_mode))
    return system_error(Code::IoFailed, Code::DiskFull, "open of " + from, errno);
  ::unlink(aside.c_str());
  const UniqueFd target(::open(aside.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, mode));
  if (!target.valid()) return system_error(Code::IoFailed, Code::DiskFull, "creation of " + aside, errno);
  if (::ioctl(target.get(), FICLONE, source.get()) != 0) {
    std::vector<char> buffer(1 << 20);
    for (off_t at = 0; at < info.st_size;) {
      const ssize_t got = ::pread(source.get(), buffer.data(), buffer.size(), at);
      if (got <= 0 || ::pwrite(target.get(), buffer.data(), static_cast<std::size_t>(got), at) != got) {
        const int error = errno;
        ::unlink(aside.c_str());
        return system_error(Code::IoFailed, Code::DiskFull, "copy of " + from, error);
      }
      at += got;
    }
  }
  if (::fchmod(target.get(), mode) != 0 || ::rename(aside.c_str(), to.c_str()) != 0)
    return system_error(Code::IoFailed, Code::DiskFull, "rename to " + to, errno);
  return {};
}

Result<std::string> sha256_of_file(const std::string& path) {
  const UniqueFd file(::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  if (!file.valid()) return system_error(Code::IoFailed, Code::DiskFull, "open of " + path, errno);
  Sha256 hash;
  std::vector<char> buffer(1 << 20);
  while (true) {
    const ssize_t got = ::read(file.get(), buffer.data(), buffer.size());
    if (got < 0) return system_error(Code::IoFailed, Code::DiskFull, "read of " + path, errno);
    if (got == 0) return hash.finish_hex();
    hash.update(std::string_view(buffer.data(), static_cast<std::size_t>(got)));
  }
}

std::string stamp_of(const struct stat& info) {
  return std::to_string(info.st_ino) + " " + std::to_string(info.st_size) + " " +
         std::to_string(info.st_ctim.tv_sec) + "." + std::to_string(info.st_ctim.tv_nsec);
}

// Whether the repository says anything of large files; most do not, and pay nothing.
bool mentions_lfs(const Git& git, const std::string& tree) {
  struct stat info {};
  if (::stat((git.common_dir() + "/lfs").c_str(), &info) == 0) return true;
  const auto attributes = read_file(tree + "/.gitattributes", 1 << 20);
  return attributes.ok() && attributes->find("filter=lfs") != std::string::npos;
}

std::string with_zeros(const std::vector<std::string>& paths) {
  std::string out;
  for (const std::string& path : paths) out.append(path).push_back('\0');
  return out;
}

GitCall tree_call(const Workspace& workspace, const std::string& git_dir, std::vector<std::string> arguments,
                  std::string input = "") {
  GitCall call = workspace.git_call(std::move(arguments));
  call.git_dir = git_dir;
  call.input = std::move(input);
  call.max_output_bytes = kMaxLargeListBytes;
  return call;
}

// A link in the place of a folder would lead to the files of the worker's machine.
bool is_own_file(const Workspace& workspace, const std::string& path, struct stat& info) {
  return ::lstat((workspace.tree() + "/" + path).c_str(), &info) == 0 && S_ISREG(info.st_mode) &&
         !passes_link(workspace.tree(), path);
}

// In `folder` (empty, or with a slash at its end), on which `list` works. Gives the paths below it.
Result<std::vector<std::string>> replace_pointers(const Git& git, const Workspace& workspace,
                                                  const std::string& folder, GitCall list,
                                                  std::vector<std::string>& notes) {
  std::vector<std::string> filled;
  if (!mentions_lfs(git, workspace.tree() + "/" + folder)) return filled;
  list.arguments = {"ls-files", "-z", "--", kLargePaths};
  list.max_output_bytes = kMaxLargeListBytes;
  EZ_ASSIGN(const std::string names, git.text(list));
  std::vector<std::string> missing;
  for (const std::string& path : split_zero(names)) {
    const std::string place = workspace.tree() + "/" + folder + path;
    struct stat info {};
    if (!is_own_file(workspace, folder + path, info) || info.st_size > off_t{kMaxPointerBytes}) continue;
    const auto text = read_file(place, kMaxPointerBytes);
    const auto pointer = text.ok() ? read_pointer(*text) : std::nullopt;
    if (!pointer) continue;
    const std::string object = large_file_path(git, pointer->sha256);
    struct stat kept {};
    if (::stat(object.c_str(), &kept) != 0 || static_cast<std::uint64_t>(kept.st_size) != pointer->size) {
      missing.push_back(folder + path);
      continue;
    }
    EZ_TRY(copy_file(object, place, (info.st_mode & 0111) != 0 ? 0755 : 0644));
    filled.push_back(path);
  }
  if (!missing.empty()) {
    std::string named;
    for (std::size_t i = 0; i < missing.size() && i < kMaxNamed; ++i)
      named += (i == 0 ? "" : ", ") + missing[i];
    notes.push_back(std::to_string(missing.size()) +
                    " large files (LFS) are only pointers, the clone does not "
                    "have them: " +
                    named + (missing.size() > kMaxNamed ? ", …" : "") + " (`git lfs fetch` gets them)");
  }
  return filled;
}

// What git was told not to look at, with its stamp; none where an earlier commit or worker told it.
Result<std::map<std::string, std::string>> hidden_large(const Git& git, const Workspace& workspace,
                                                        const std::string& git_dir) {
  std::map<std::string, std::string> hidden = workspace.large();
  EZ_ASSIGN(const std::string listed,
            git.text(tree_call(workspace, git_dir, {"ls-files", "-v", "-z", "--", kLargePaths})));
  for (const std::string& entry : split_zero(listed)) {
    if (entry.starts_with("h ")) hidden.try_emplace(entry.substr(2));
  }
  return hidden;
}

}  // namespace

std::string large_file_id(const std::string& pointer) {
  const auto read = read_pointer(pointer);
  return read ? read->sha256 : "";
}

std::string large_files_folder(const Git& git) {
  const std::string storage = git.setting("lfs.storage");
  return storage.starts_with('/') ? storage : git.common_dir() + "/" + (storage.empty() ? "lfs" : storage);
}

std::string large_file_path(const Git& git, const std::string& sha256) {
  return large_files_folder(git) + "/objects/" + sha256.substr(0, 2) + "/" + sha256.substr(2, 2) + "/" +
         sha256;
}

bool has_large_file(const Git& git, const std::string& sha256) {
  return ::access(large_file_path(git, sha256).c_str(), F_OK) == 0;
}

Status keep_large_file(const Git& git, const std::string& sha256, int fd) {
  const std::string path = large_file_path(git, sha256);
  const std::string aside = path + "." + std::to_string(system_random().next());
  EZ_TRY(make_folders(path.substr(0, path.rfind('/'))));
  const auto copy = [&]() -> Status {
    const auto broken = [&] {
      return system_error(Code::IoFailed, Code::DiskFull, "copy to " + path, errno);
    };
    const UniqueFd target(::open(aside.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644));
    if (!target.valid()) return broken();
    Sha256 hash;
    std::vector<char> buffer(1 << 20);
    for (off_t at = 0; const ssize_t got = ::pread(fd, buffer.data(), buffer.size(), at); at += got) {
      if (got < 0) return broken();
      const std::string_view piece(buffer.data(), static_cast<std::size_t>(got));
      hash.update(piece);
      EZ_TRY(append_bytes(target.get(), piece));
    }
    if (hash.finish_hex() != sha256)
      return Error(Code::BlobMismatch, "the large file " + sha256 + " has another hash");
    if (::fsync(target.get()) != 0 || ::rename(aside.c_str(), path.c_str()) != 0) return broken();
    return {};
  };
  Status kept = copy();
  if (!kept.ok()) ::unlink(aside.c_str());
  return kept;
}

Status WorkspaceManager::fill_large(Workspace& workspace) const {
  const Git& git = *workspace.git_;
  workspace.large_.clear();
  EZ_ASSIGN(
      const auto filled,
      replace_pointers(git, workspace, "", tree_call(workspace, workspace.git_dir_, {}), workspace.notes_));
  for (const std::string& path : filled) {
    if (struct stat info{}; is_own_file(workspace, path, info)) workspace.large_[path] = stamp_of(info);
  }
  if (filled.empty()) return {};
  const auto marked =
      git.text(tree_call(workspace, workspace.git_dir_,
                         {"update-index", "--assume-unchanged", "-z", "--stdin"}, with_zeros(filled)));
  return marked.ok() ? Status() : Status(marked.error());
}

Status fill_module_large(const Workspace& workspace, std::size_t number, std::vector<std::string>& notes) {
  const WorkspaceModule& inner = workspace.modules()[number];
  GitCall call = module_call(workspace, number);
  EZ_ASSIGN(const auto filled, replace_pointers(*inner.git, workspace, inner.path + "/", call, notes));
  if (filled.empty()) return {};
  // This index only tells what a task changed, so it may name contents that are not stored.
  call.arguments = {"update-index", "--info-only", "-z", "--stdin"};
  call.input = with_zeros(filled);
  EZ_TRY(inner.git->text(call));
  return {};
}

// Before `git add`: the large files that were changed, added or removed.
Result<bool> take_large(const Git& git, const Workspace& workspace, const std::string& git_dir) {
  if (!mentions_lfs(git, workspace.tree())) return false;
  EZ_ASSIGN(const std::string others,
            git.text(tree_call(workspace, git_dir,
                               {"ls-files", "--modified", "--others", "--exclude-standard", "-z"})));
  std::vector<std::string> paths;
  if (!others.empty()) {
    EZ_ASSIGN(const std::string said,
              git.text(tree_call(workspace, git_dir, {"check-attr", "-z", "--stdin", "filter"}, others)));
    const std::vector<std::string> parts = split_zero(said);  // path, "filter", value
    for (std::size_t i = 0; i + 2 < parts.size(); i += 3) {
      if (parts[i + 2] == "lfs") paths.push_back(parts[i]);
    }
  }
  std::string edits;
  std::vector<std::string> marked;
  EZ_ASSIGN(const auto hidden, hidden_large(git, workspace, git_dir));
  for (const auto& [path, stamp] : hidden) {
    struct stat info {};
    if (!is_own_file(workspace, path, info)) {
      edits.append("0 " + std::string(workspace.start().size(), '0') + "\t" + path).push_back('\0');
    } else if (stamp_of(info) != stamp) {
      paths.push_back(path);
    } else {
      marked.push_back(path);
    }
  }
  for (const std::string& path : paths) {
    const std::string place = workspace.tree() + "/" + path;
    struct stat info {};
    if (!is_own_file(workspace, path, info)) continue;
    EZ_ASSIGN(const std::string sha256, sha256_of_file(place));
    const auto own = info.st_size <= off_t{kMaxPointerBytes} ? read_file(place, kMaxPointerBytes)
                                                             : Result<std::string>(std::string());
    const Pointer pointer{sha256, static_cast<std::uint64_t>(info.st_size)};
    const bool is_pointer = own.ok() && read_pointer(*own).has_value();
    if (!is_pointer && !has_large_file(git, sha256)) {
      EZ_ASSIGN(const UniqueFd file, open_beneath(workspace.tree(), path));
      EZ_TRY(keep_large_file(git, sha256, file.get()));
    }
    GitCall store;
    store.arguments = {"hash-object", "-w", "--stdin"};
    store.input = is_pointer ? *own : info.st_size == 0 ? std::string() : pointer_text(pointer);
    EZ_ASSIGN(const std::string blob, git.text(store));
    const std::string_view mode = (info.st_mode & 0100) != 0 ? kProgramMode : kRegularMode;
    edits.append(std::string(mode) + " " + blob + "\t" + path).push_back('\0');
    marked.push_back(path);
  }
  if (!edits.empty()) {
    EZ_ASSIGN(
        [[maybe_unused]] const std::string said,
        git.text(tree_call(workspace, git_dir, {"update-index", "-z", "--index-info"}, std::move(edits))));
  }
  if (marked.empty()) return false;
  EZ_TRY(git.text(tree_call(workspace, git_dir, {"update-index", "--assume-unchanged", "-z", "--stdin"},
                            with_zeros(marked))));
  return true;
}

}  // namespace ez::agents
