#include "runners/llm/tree_files.h"

#include <dirent.h>
#include <fcntl.h>
#include <linux/openat2.h>
#include <strings.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <deque>

#include "base/file_io.h"
#include "base/path_glob.h"
#include "base/split.h"
#include "protocol/work_item.h"

namespace ez::agents {
namespace {

Error refuse(std::string_view path, std::string_view why) {
  return Error(Code::InvalidArgument, std::string(path.substr(0, 300)) + ": " + std::string(why));
}

int open_at(int folder, const std::string& path, std::uint64_t flags) {
  open_how how{};
  how.flags = flags | O_CLOEXEC;
  how.resolve = RESOLVE_BENEATH | RESOLVE_NO_SYMLINKS | RESOLVE_NO_MAGICLINKS;
  return static_cast<int>(::syscall(SYS_openat2, folder, path.c_str(), &how, sizeof how));
}

Error open_error(std::string_view path, int number) {
  if (number == ENOENT) return refuse(path, "there is no such file");
  if (number == ELOOP) return refuse(path, "symbolic links are not followed");
  if (number == EXDEV) return refuse(path, "it lies outside of the workspace");
  if (number == ENOTDIR) return refuse(path, "a part of the path is not a folder");
  return system_error(Code::InvalidArgument, Code::DiskFull, path, number);
}

bool names_git(std::string_view path) {
  while (!path.empty()) {
    const std::size_t slash = std::min(path.find('/'), path.size());
    if (slash == 4 && ::strncasecmp(path.data(), ".git", 4) == 0) return true;
    path.remove_prefix(std::min(slash + 1, path.size()));
  }
  return false;
}

std::pair<std::string, std::string> split(const std::string& path) {
  const std::size_t slash = path.rfind('/');
  if (slash == std::string::npos) return {"", path};
  return {path.substr(0, slash), path.substr(slash + 1)};
}

// "*.{c,h}" gives "*.c" and "*.h".
std::vector<std::string> glob_alternatives(std::string_view glob) {
  constexpr std::size_t kMaxAlternatives = 256;
  std::vector<std::string> all{std::string(glob)};
  for (std::size_t i = 0; i < all.size(); ++i) {
    const std::string whole = all[i];
    const std::size_t close = whole.find('}');
    const std::size_t open = whole.rfind('{', close);
    if (close == whole.npos || open == whole.npos) continue;
    for (const std::string& choice : split_between(whole.substr(open + 1, close - open - 1), ',')) {
      if (all.size() < kMaxAlternatives)
        all.push_back(whole.substr(0, open) + choice + whole.substr(close + 1));
    }
  }
  return all;
}

// Names with their types (DT_DIR, …); at most one more than kMaxTreeListing.
std::vector<std::pair<std::string, int>> folder_entries(int folder) {
  std::vector<std::pair<std::string, int>> entries;
  DIR* stream = ::fdopendir(open_at(folder, ".", O_RDONLY | O_DIRECTORY));
  if (stream == nullptr) return entries;
  while (const dirent* entry = entries.size() > kMaxTreeListing ? nullptr : ::readdir(stream)) {
    const std::string name = entry->d_name;
    struct stat info {};
    if (name != "." && name != ".." && !names_git(name) &&
        ::fstatat(folder, name.c_str(), &info, AT_SYMLINK_NOFOLLOW) == 0)
      entries.emplace_back(name, IFTODT(info.st_mode));
  }
  ::closedir(stream);
  return entries;
}

}  // namespace

Result<std::string> TreeFiles::clean(std::string_view given) {
  std::string_view path = given;
  if (path == "/workspace" || path == "/workspace/") path = ".";
  if (path.starts_with("/workspace/")) path.remove_prefix(11);
  while (path.starts_with("./")) path.remove_prefix(2);
  while (path.size() > 1 && path.ends_with('/')) path.remove_suffix(1);
  if (path.empty() || path == ".") return std::string();
  if (path[0] == '/') return refuse(given, "give a path relative to the workspace");
  if (!protocol::is_safe_path(path)) return refuse(given, "a path may not hold \"..\" or empty parts");
  if (names_git(path)) return refuse(given, "what is named .git belongs to ez");
  return std::string(path);
}

Result<UniqueFd> TreeFiles::open_folder(const std::string& folder, bool create) const {
  UniqueFd at(::open(root_.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!at.valid()) return system_error(Code::IoFailed, Code::DiskFull, "open of the workspace", errno);
  std::string_view rest = folder;
  while (!rest.empty()) {
    const std::string part(take_until(rest, '/'));
    if (create && ::mkdirat(at.get(), part.c_str(), 0755) != 0 && errno != EEXIST)
      return open_error(folder, errno);
    UniqueFd next(open_at(at.get(), part, O_RDONLY | O_DIRECTORY));
    if (!next.valid()) return open_error(folder, errno);
    at = std::move(next);
  }
  return at;
}

Result<std::string> TreeFiles::read(std::string_view given) const {
  EZ_ASSIGN(const std::string path, clean(given));
  if (path.empty()) return refuse(given, "that is a folder");
  EZ_ASSIGN(const UniqueFd root, open_folder("", false));
  const UniqueFd file(open_at(root.get(), path, O_RDONLY | O_NONBLOCK));
  if (!file.valid()) return open_error(given, errno);
  struct stat info {};
  if (::fstat(file.get(), &info) != 0 || !S_ISREG(info.st_mode))
    return refuse(given, S_ISDIR(info.st_mode) ? "that is a folder" : "that is not a regular file");
  auto text = read_all(file.get(), kMaxToolFileBytes);
  if (!text.ok()) return refuse(given, text.error().message());
  return text;
}

bool TreeFiles::exists(std::string_view given) const {
  const auto path = clean(given);
  if (!path.ok()) return false;
  const auto [folder, name] = split(*path);
  const auto at = open_folder(folder, false);
  struct stat info {};
  return at.ok() && ::fstatat(at->get(), name.empty() ? "." : name.c_str(), &info, AT_SYMLINK_NOFOLLOW) == 0;
}

Status TreeFiles::write(std::string_view given, std::string_view bytes, bool executable) const {
  if (bytes.size() > kMaxToolFileBytes)
    return refuse(given, "a file may have at most " + std::to_string(kMaxToolFileBytes) + " bytes");
  EZ_ASSIGN(const std::string path, clean(given));
  if (path.empty()) return refuse(given, "that is a folder");
  const auto [folder, name] = split(path);
  EZ_ASSIGN(const UniqueFd at, open_folder(folder, true));
  mode_t mode = executable ? 0755 : 0644;
  struct stat info {};
  if (::fstatat(at.get(), name.c_str(), &info, AT_SYMLINK_NOFOLLOW) == 0) {
    if (S_ISLNK(info.st_mode)) return refuse(given, "symbolic links are not followed");
    if (!S_ISREG(info.st_mode)) return refuse(given, "that is not a regular file");
    mode = (info.st_mode & 0111) != 0 ? 0755 : 0644;
  }
  static std::atomic<std::uint64_t> counter{0};
  const std::string aside =
      ".ez-new-" + std::to_string(::getpid()) + "-" + std::to_string(counter.fetch_add(1));
  {
    const UniqueFd file(
        ::openat(at.get(), aside.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, mode));
    if (!file.valid()) return open_error(given, errno);
    if (Status written = write_all(file.get(), bytes, path); !written.ok()) {
      ::unlinkat(at.get(), aside.c_str(), 0);
      return written;
    }
    ::fchmod(file.get(), mode);
  }
  if (::renameat(at.get(), aside.c_str(), at.get(), name.c_str()) != 0) {
    const int number = errno;
    ::unlinkat(at.get(), aside.c_str(), 0);
    return open_error(given, number);
  }
  return {};
}

Status TreeFiles::remove(std::string_view given) const {
  EZ_ASSIGN(const std::string path, clean(given));
  if (path.empty()) return refuse(given, "that is the workspace");
  const auto [folder, name] = split(path);
  EZ_ASSIGN(const UniqueFd at, open_folder(folder, false));
  if (::unlinkat(at.get(), name.c_str(), 0) != 0) return open_error(given, errno);
  return {};
}

Result<TreeListing> TreeFiles::list(std::string_view given, std::string_view glob) const {
  EZ_ASSIGN(const std::string folder, clean(given));
  TreeListing out;
  if (const auto opened = open_folder(folder, false); !opened.ok()) {
    if (!read(folder).ok()) return opened.error();
    out.files.push_back(folder);
    return out;
  }
  const std::string start = folder.empty() ? "" : folder + "/";
  const auto relative = clean(glob);
  const std::vector<std::string> globs =
      glob_alternatives(relative.ok() ? std::string_view(*relative) : glob);
  const std::vector<std::string> named = path_parts(glob);
  const auto matches = [&](const std::string& path, const std::string& name) {
    return std::ranges::any_of(globs, [&](const std::string& one) {
      if (one.find('/') == one.npos) return one.empty() || matches_glob(one, name);
      return matches_glob(one, path) || matches_glob(one, path.substr(start.size()));
    });
  };
  IsIgnored is_ignored = ignore_rules_ ? ignore_rules_() : nullptr;
  for (std::size_t at = 0; is_ignored && at < start.size(); ++at) {
    if (start[at] == '/' && is_ignored(start.substr(0, at + 1))) is_ignored = nullptr;
  }
  EZ_ASSIGN(const UniqueFd root, open_folder("", false));
  std::deque<std::pair<std::string, bool>> folders{{start, is_ignored != nullptr}};
  for (std::size_t seen = 0; !folders.empty() && seen <= kMaxTreeListing; folders.pop_front()) {
    const auto& [prefix, filtered] = folders.front();
    const UniqueFd opened(open_at(root.get(), prefix + ".", O_RDONLY | O_DIRECTORY));
    if (!opened.valid()) out.complete = false;
    for (const auto& [name, type] : folder_entries(opened.get())) {
      if (++seen > kMaxTreeListing) out.complete = false;
      const std::string path = prefix + name + (type == DT_DIR ? "/" : "");
      const bool ignored = filtered && is_ignored(path);
      if (ignored && std::ranges::count(named, name) == 0) {
        if (type == DT_DIR || matches(path, name)) out.ignored.push_back(path);
      } else if (type == DT_DIR) {
        folders.emplace_back(path, filtered && !ignored);
      } else if (matches(path, name)) {
        (type == DT_REG ? out.files : out.refused).push_back(path);
      }
    }
  }
  for (auto* paths : {&out.files, &out.refused, &out.ignored}) std::ranges::sort(*paths);
  return out;
}

}  // namespace ez::agents
